about: >-
  Weighted REINFORCE (W-REINFORCE). Weights incorrect completions 10 times as much as correct ones to preserve diversity
  (pass@k). Use several updates per step.
paper: The Surprising Effectiveness of Negative Reinforcement, arXiv:2506.01347
status: experimental
keys:
  type: rl
  mini-batches: 4
  advantage: sign-weighted
  selector: all
