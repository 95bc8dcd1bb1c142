about: >-
  Reward fine-tuning as editing: noises the task's own clips, denoises them, and backpropagates a differentiable reward
  through the last step. Use the reward frames for the paper's segments and attenuation.
paper: InstructVideo, arXiv:2312.12490
status: experimental
keys:
  type: rl
  allocator: 1
  sampler: editing
  advantage: none
  selector: all
  objective: cross-entropy
