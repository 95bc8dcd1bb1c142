about: >-
  GRPO for flow and diffusion models. Sampling follows an SDE with the model's own marginals, each denoising step is a
  token, and the KL penalty is exact. Unlike in the paper, steps are weighted by their noise.
paper: Flow-GRPO, arXiv:2505.05470
purpose: diffusion
keys:
  type: rl
  sampler: sde
  objective: gaussian-kl
