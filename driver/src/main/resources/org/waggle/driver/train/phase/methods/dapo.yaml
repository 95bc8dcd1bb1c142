about: >-
  GRPO with a higher upper clip bound and dynamic sampling (DAPO). Replaces groups whose rewards are all equal by
  sampling more prompts, up to the limit set by problems.
paper: DAPO, arXiv:2503.14476
purpose: policy-optimization
status: recommended
keys:
  type: rl
  problems: 96
  allocator: {type: dynamic-sampling, groups: 32}
  objective: {type: clipped-ratio, clip-high: 0.28}
