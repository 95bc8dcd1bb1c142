about: DPO whose gains over the reference are means over tokens, so that length counts for nothing.
paper: TÜLU 3, arXiv:2411.15124
keys:
  type: pairs
  objective: {type: dpo, beta: 5, length-normalized: true}
  optimizer: {learning-rate: auto 5e-7}
