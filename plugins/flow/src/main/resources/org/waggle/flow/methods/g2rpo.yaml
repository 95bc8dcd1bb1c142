about: >-
  Granular GRPO for flow models. Each sample perturbs a single step of a shared deterministic path, and is scored after
  finishing it at several step sizes.
paper: G²RPO, arXiv:2510.01982
status: experimental
keys:
  type: rl
  problems: 4
  allocator: 96
  sampler: granular
  advantage: granular
  objective: {type: gaussian-kl, kl-coefficient: 0}
