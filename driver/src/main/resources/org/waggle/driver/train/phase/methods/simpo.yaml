about: >-
  Simple Preference Optimization (SimPO). A logistic loss on length-normalized log-probabilities with a target margin,
  without a reference model.
paper: SimPO, arXiv:2405.14734
purpose: preference-optimization
status: recommended
keys:
  type: pairs
  objective: simpo
