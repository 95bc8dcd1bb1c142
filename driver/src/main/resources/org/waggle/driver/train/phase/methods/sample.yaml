about: Generates and scores completions without training. Later phases query them from the rollouts table.
paper: Reinforced Self-Training, arXiv:2308.08998
purpose: sample-selection
keys:
  type: rl
  steps: 1
  problems: 256
  advantage: none
  selector: none
  evaluate-every: 0
