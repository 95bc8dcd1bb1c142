about: >-
  GRPO for tool calling, with groups of 4 (ToolRL). Use it with the tool-calls reward, which gives partial credit and
  shifts weight from format to correctness.
paper: ToolRL, arXiv:2504.13958
status: experimental
keys:
  type: rl
  allocator: {type: fixed, group-size: 4}
  advantage: {type: group-mean, epsilon: 1e-6}
  mini-batches: 4
