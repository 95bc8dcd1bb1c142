about: >-
  Identity Preference Optimization (IPO). DPO with a squared loss, which avoids overfitting to deterministic
  preferences.
paper: A General Theoretical Paradigm, arXiv:2310.12036
purpose: preference-optimization
keys:
  type: pairs
  objective: ipo
