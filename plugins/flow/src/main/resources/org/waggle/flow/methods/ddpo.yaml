about: >-
  Denoising diffusion policy optimization (DDPO): PPO over the steps of DDIM with eta 1, with rewards standardized per
  prompt. Unlike in the paper, a prompt's history is its last 8 steps instead of its last 16 rewards, and denoising steps
  are weighted by their noise.
paper: Training Diffusion Models with Reinforcement Learning, arXiv:2305.13301
purpose: diffusion
keys:
  type: rl
  sampler: {type: sde, steps: 50, noise: 1}
  advantage: per-prompt
  selector: all
  mini-batches: 4
  objective: {type: clipped-ratio, clip-low: 1e-4, clip-high: 1e-4}
