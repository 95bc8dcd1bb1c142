about: >-
  Sequence likelihood calibration (SLiC-HF). A hinge loss on the log-probability margin between chosen and rejected,
  without a reference model.
paper: SLiC-HF, arXiv:2305.10425
purpose: preference-optimization
keys:
  type: pairs
  objective: slic
