about: >-
  Clipped importance sampling policy optimization (CISPO). Clips the importance weight instead of the update, so tokens
  with a large ratio keep their gradient.
paper: MiniMax-M1, arXiv:2506.13585
purpose: policy-optimization
keys:
  type: rl
  mini-batches: 4
  objective: {type: clipped-weight}
