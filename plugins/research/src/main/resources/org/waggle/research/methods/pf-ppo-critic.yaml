about: >-
  Policy filtration for noisy reward models (PF-PPO), with a critic. Resamples 5 completions per prompt with
  replacement, favouring the best, and estimates their advantages with GAE.
paper: Policy Filtration in RLHF, arXiv:2409.06957
status: experimental
keys:
  type: rl
  allocator: 5
  advantage: gae
  selector: policy-filtration
  mini-batches: 4
  objective: {type: actor-critic, policy: {type: clipped-ratio, kl-coefficient: 0.01}}
