about: >-
  RAFT++ with gradient variance minimization (GVM). Samples 8 completions per prompt, then allocates as many again where
  they reduce gradient variance most. Hard prompts get more, unsolved prompts none.
paper: Gradient Variance Minimization, arXiv:2505.02391
status: experimental
keys:
  type: rl
  allocator: gradient-variance
  mini-batches: 4
  advantage: none
  selector: {type: above-threshold, threshold: auto}
  objective: {type: raft-plus-plus}
