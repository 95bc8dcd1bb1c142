about: >-
  GRPO for verifiable instruction following (Light-IF). Rewards length in correct completions, penalizes it in incorrect
  ones, and adds a token-level entropy bonus.
paper: Light-IF, arXiv:2508.03178
status: experimental
keys:
  type: rl
  composer: cosine-length
  mini-batches: 4
  objective: {type: adaptive-entropy-bonus, objective: {type: clipped-ratio, kl-coefficient: 0.001}}
