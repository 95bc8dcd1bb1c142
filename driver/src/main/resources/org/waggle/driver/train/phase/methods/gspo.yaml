about: >-
  Group Sequence Policy Optimization (GSPO). GRPO with one importance ratio per sequence instead of per token, designed
  for long completions and mixture-of-experts models.
paper: Group Sequence Policy Optimization, arXiv:2507.18071
purpose: policy-optimization
status: recommended
keys:
  type: rl
  mini-batches: 4
  objective: {type: clipped-sequence-ratio}
