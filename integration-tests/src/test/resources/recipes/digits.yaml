# A flow model from random weights, on two lanes, with a checkpoint in the middle of each phase.
models: {policy: {type: from-config, path: ../recipes/models/digits, prompts: {type: guided, scale: 2}}}
task: digits
rewards: {ink: brightness}
evaluators: {}
engine: {lanes: 2, threads-per-lane: 1, rollout-lanes: 2, threads-per-rollout-lane: 1, shards: 2, micro-batch-tokens: 128,
  precision: float32}
checkpoints: {every: 2, keep-last: 3}
phases:
  - {type: sft, steps: 1, batch-size: 4, optimizer: {learning-rate: 1e-2, schedule: {warm-up: 0}}}
  - {type: ddpo, steps: 3, problems: 4, allocator: 2, mini-batches: 2, sampler: {steps: 3}, optimizer: {learning-rate: 1e-3}}
