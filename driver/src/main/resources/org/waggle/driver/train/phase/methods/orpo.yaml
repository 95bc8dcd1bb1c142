about: >-
  Odds Ratio Preference Optimization (ORPO). Combines SFT on the chosen completion with an odds-ratio penalty on the
  rejected one, without a reference model.
paper: ORPO, arXiv:2403.07691
purpose: preference-optimization
status: recommended
keys:
  type: pairs
  objective: orpo
