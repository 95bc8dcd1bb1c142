# An ensemble of four reward models, and UPO on the policy's completions. Each member has its own initial weights and
# its own pairs. held-out/mean-score is the gold reward, and held-out/accuracy is that of member a.
#
#   ./waggle train recipes/testbeds/letter-values-ensemble.yaml
models:
  a: &small {type: random-llama, alphabet: "=abcdefghijklmnopqrstuvwxyz", max-positions: 16, layers: 1,
    hidden-size: 32, intermediate-size: 64}
  b: *small
  c: *small
  d: *small
  policy: *small
task: letter-values
rewards: {judge: {type: model, model: a}, gold: gold-values}
evaluators:
  held-out: {type: reward-accuracy, judge: judge, channel: gold, problems: 128, sampling: {max-tokens: 8}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - &member {type: reward-model, name: a, model: a, steps: 20, batch-size: 64,
      optimizer: &fast {learning-rate: 1e-2, beta2: 0.95, schedule: {shape: linear, warm-up: 4}}, evaluate-every: 0}
  - {<<: *member, name: b, model: b}
  - {<<: *member, name: c, model: c}
  - {<<: *member, name: d, model: d}
  - {type: sft, name: warm-up, model: policy, steps: 60, batch-size: 64, optimizer: *fast, evaluate-every: 0}
  - type: sample
    model: policy
    problems: 256
    allocator: 6
    sampler: {settings: {max-tokens: 8}}
    rewards:
      ensemble:
        type: ensemble
        members: [{type: model, model: a}, {type: model, model: b}, {type: model, model: c}, {type: model, model: d}]
  - {type: upo, model: policy, steps: 24, batch-size: 64,
      optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}, evaluate-every: 0}
