about: >-
  GRPO for flow models on a binary tree of noise over a sliding window of steps, with regression towards the best path.
  The paper's formulas for the noise, the clip range and the regression were not available; these are a reading of its
  description.
paper: Dynamic-TreeRPO, arXiv:2509.23352
keys:
  type: rl
  allocator: 16
  sampler: noise-tree
  objective: tree-rpo
