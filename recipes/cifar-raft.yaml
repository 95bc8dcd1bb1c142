# RAFT on a published diffusion model: of eight images, it trains on the one with the smallest JPEG file.
#
#   ./waggle train recipes/cifar-raft.yaml
#
# Training on its own samples changes a model even without selection. plugins/flow/docs/results.md has that control.
models: {policy: google/ddpm-cifar10-32}
task: prompts
rewards: jpeg-size
evaluators: {held-out: {type: mean-score, problems: 32, samples: 1, sampling: {max-tokens: 10, temperature: 0}}}
engine: {slots: 8, micro-batch-tokens: 2560, precision: float32}
phases:
  - {type: raft, steps: 8, problems: 2, allocator: 8, sampler: {settings: {max-tokens: 10, temperature: 0}},
      evaluate-every: 0, optimizer: {learning-rate: 2e-5, schedule: {shape: constant, warm-up: 0}}}
