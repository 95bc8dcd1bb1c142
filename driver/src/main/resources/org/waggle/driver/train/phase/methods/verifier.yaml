about: >-
  Trains an outcome or process reward model on correctness labels. Labels apply to whole completions or to each step.
  Use the result in a reward of type model.
paper: Training Verifiers, arXiv:2110.14168; Let's Verify Step by Step, arXiv:2305.20050
purpose: reward-modeling
keys:
  type: labelled
