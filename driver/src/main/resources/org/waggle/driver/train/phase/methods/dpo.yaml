about: >-
  Direct Preference Optimization (DPO). Raises the likelihood of the chosen completion over the rejected one, relative
  to a reference model.
paper: Direct Preference Optimization, arXiv:2305.18290
purpose: preference-optimization
status: recommended
keys:
  type: pairs
  optimizer: {usual-updates: 500}
