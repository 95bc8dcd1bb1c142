about: >-
  Scores the completions or preference pairs of a dataset without training. Later phases filter them with a query on the
  rollouts table.
paper: Skywork-Reward-V2, arXiv:2507.01352
keys:
  type: rl
  problems: 256
  completions: given
  advantage: none
  selector: none
  evaluate-every: 0
