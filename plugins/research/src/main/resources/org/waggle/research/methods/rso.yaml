about: >-
  Statistical rejection sampling optimization (RSO). Accepts 8 of 64 completions per prompt to approximate the optimal
  policy, and runs DPO on the 4 resulting pairs. For the paper's offline setting, train on the recorded completions of a
  sample phase.
paper: Statistical Rejection Sampling Improves Preference Optimization, arXiv:2309.06657
status: experimental
keys:
  type: rl
  allocator: 64
  sampler: {settings: {temperature: 0.7, top-k: 40}}
  advantage: none
  selector: rejection-sampling
  objective: {type: dpo, beta: 0.05}
