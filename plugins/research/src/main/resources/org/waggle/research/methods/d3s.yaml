about: >-
  GRPO with dynamic down-sampling of completions and tokens (D3S). Keeps the completions that maximize advantage
  variance and their most informative tokens. Both fractions grow during training.
paper: Dynamic Dual-Level Down-Sampling, arXiv:2509.22115
status: experimental
keys:
  type: rl
  mini-batches: 4
  advantage: informative-tokens
  selector: advantage-variance
