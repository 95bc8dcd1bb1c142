about: >-
  Policy filtration for noisy reward models (PF-PPO), with group-relative advantages. Resamples 5 completions per prompt
  with replacement, favouring the best.
paper: Policy Filtration in RLHF, arXiv:2409.06957
status: experimental
keys:
  type: rl
  allocator: 5
  selector: policy-filtration
  mini-batches: 4
  objective: {type: clipped-ratio, kl-coefficient: 0.01}
