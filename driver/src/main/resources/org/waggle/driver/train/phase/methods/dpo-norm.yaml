about: Length-normalized DPO. Averages the log-probability ratios over tokens to reduce length bias.
paper: TÜLU 3, arXiv:2411.15124
purpose: preference-optimization
keys:
  type: pairs
  objective: {type: dpo, beta: 5, length-normalized: true}
  optimizer: {learning-rate: auto 5e-7 at 4096, usual-updates: 0}
