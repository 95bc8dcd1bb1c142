about: >-
  GRPO with adaptive sampling (Reinforce-Ada). Samples up to 32 completions per prompt until 2 are correct and 2
  incorrect, then trains on those with the mean reward of all as the baseline.
paper: Reinforce-Ada, arXiv:2510.04996
status: experimental
keys:
  type: rl
  allocator: adaptive-sampling
  advantage: {type: group-mean, divide-by-std: none}
  selector: max-variance
  mini-batches: 4
  objective: {type: clipped-ratio, clip-high: 0.28}
