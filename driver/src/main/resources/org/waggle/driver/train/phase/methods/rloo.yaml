about: REINFORCE Leave-One-Out (RLOO). The baseline is the mean reward of the prompt's other completions.
paper: Back to Basics, arXiv:2402.14740
purpose: policy-optimization
status: recommended
keys:
  type: rl
  advantage: leave-one-out
