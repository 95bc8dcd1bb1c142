about: >-
  Flow-GRPO with noise that decays over the denoising steps, and a reward with global, subject and relation levels. You
  provide the channels of each level.
paper: HiCoGen, arXiv:2511.19965
status: experimental
keys:
  type: rl
  allocator: 16
  sampler: {type: sde, noise: 1, final-fraction: 0.1, shared-noise: true}
  composer: hierarchical
  objective: {type: gaussian-kl, kl-coefficient: 0}
