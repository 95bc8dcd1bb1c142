about: >-
  GRPO for generative recommendation (ReRe). Constrained beam search returns distinct valid items, and wrong ones are
  penalized by their rank. Set sampler.labels to the catalog.
paper: Reinforced Preference Optimization for Recommendation, arXiv:2510.12211
status: experimental
keys:
  type: rl
  allocator: 16
  sampler: label-beams
  rewards: {ranking: ranking}
  objective: {type: clipped-ratio, kl-coefficient: 0.001}
