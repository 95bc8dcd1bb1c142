about: >-
  Subject-driven fine-tuning of a diffusion model: the denoising loss on reference images, plus DPO against generated
  ones with labels drawn from the reward. For early stopping, evaluate the reward clip with image-weight 0.3.
paper: Subject-driven Text-to-Image Generation via Preference-based Reinforcement Learning, arXiv:2407.12164
status: experimental
keys:
  type: rl
  problems: 4
  allocator: 2
  sampler: with-reference
  advantage: none
  selector: reference-pairs
  objective: rpo
