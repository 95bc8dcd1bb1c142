about: >-
  Policy gradients for diffusion models with a sparse reward. Samples branch from a shared prefix, the best and worst of
  each branch are trained, and the trained steps grow backwards from the last ones.
paper: B²-DiffuRL, arXiv:2503.11240
status: experimental
keys:
  type: rl
  allocator: 5
  sampler: branching
  advantage: per-prompt
  selector: extremes
  epochs: 2
  objective: {type: clipped-ratio, clip-low: 0.1, clip-high: 0.1}
