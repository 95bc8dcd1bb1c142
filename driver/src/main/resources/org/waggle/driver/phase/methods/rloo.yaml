about: REINFORCE with the mean reward of the other completions of the problem as its baseline.
paper: Back to Basics, arXiv:2402.14740
keys:
  type: rl
  advantage: leave-one-out
  objective: {type: clipped-ratio, kl-coefficient: auto}
