# The base recipe for comparing methods on a flow model. The reward is the amount of ink. It stops
# early, so that a faster method ends higher. legible/mean-score is by a classifier that is never trained on.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
#   ./waggle train recipes/testbeds/digits.yaml
models: {policy: digits-start/checkpoints/step-000400/policy}
task: digits
rewards: {ink: brightness, legible: digit-match}
evaluators:
  ink: {type: mean-score, problems: 64, samples: 1, channel: ink, sampling: &steps {max-tokens: 10, temperature: 0}}
  legible: {type: mean-score, problems: 64, samples: 1, channel: legible, sampling: *steps}
  varied: {type: diversity, problems: 20, sampling: {max-tokens: 10}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 128,
  micro-batch-tokens: 2560, precision: float32}
checkpoints: {best: ""}
phases:
  - type: flow-grpo
    name: rl
    steps: 10
    problems: 6
    allocator: 8
    rewards: {ink: brightness}
    sampler: {steps: 10}
    optimizer: {learning-rate: 1e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}
    evaluate-every: 0
