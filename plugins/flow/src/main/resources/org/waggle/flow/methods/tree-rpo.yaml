about: >-
  GRPO for flow models on a binary tree of noise over a sliding window of steps, with regression towards the best path.
paper: Dynamic-TreeRPO, arXiv:2509.23352
status: experimental
keys:
  type: rl
  allocator: 16
  sampler: noise-tree
  objective: tree-rpo
