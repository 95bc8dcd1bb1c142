about: >-
  Teaches the policy to predict whether starting over would give a better completion. The sampler adaptive-compute then
  needs no reward model.
paper: Adaptive Inference-Time Compute, arXiv:2410.02725
status: experimental
keys:
  type: rl
  allocator: 2
  sampler: self-evaluation-examples
  advantage: none
  selector: all
  objective: {type: raft}
