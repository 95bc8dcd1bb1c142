about: >-
  Entropy-preserving SFT, the cold start for light-if. Trains only on the tokens whose loss is highest relative to the
  policy's entropy.
paper: Light-IF, arXiv:2508.03178
status: experimental
keys:
  type: sft
  objective: entropy-sft
