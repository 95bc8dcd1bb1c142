about: >-
  Group Relative Policy Optimization (GRPO). Normalizes rewards within each prompt's group of completions and optimizes
  the clipped surrogate loss. The defaults are a token-level mean and no KL penalty, as in TRL and verl; the paper uses
  a sequence-level mean and a KL coefficient of 0.04.
paper: DeepSeekMath, arXiv:2402.03300
purpose: policy-optimization
status: recommended
keys:
  type: rl
