# The task of letter-values.yaml under distribution shift: RL against a reward model, then MetaRM adapts that model to
# the new policy. held-out/accuracy is the reward model's on the policy's completions.
#
#   ./waggle train recipes/testbeds/letter-values-shift.yaml
models:
  judge: &small {type: random-llama, alphabet: "=abcdefghijklmnopqrstuvwxyz", max-positions: 16, layers: 1,
    hidden-size: 32, intermediate-size: 64}
  policy: *small
task: letter-values
rewards: {judge: &judge {type: model, model: judge}, gold: gold-values}
evaluators:
  held-out: {type: reward-accuracy, judge: judge, channel: gold, problems: 256, sampling: &short {max-tokens: 8}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - {type: reward-model, name: judge, model: judge, steps: 16, batch-size: 64,
      optimizer: &fast {learning-rate: 1e-2, beta2: 0.95, schedule: {shape: linear, warm-up: 4}}, evaluate-every: 0}
  - {type: sft, name: warm-up, model: policy, steps: 60, batch-size: 64, optimizer: *fast, evaluate-every: 0}
  - {type: grpo, name: rl, model: policy, steps: 16, problems: 16, sampler: {settings: *short}, rewards: {judge: *judge},
      objective: {kl-coefficient: 0.05}, optimizer: {learning-rate: 3e-3, beta2: 0.95}, evaluate-every: 0}
  - {type: score, steps: 1, model: policy, problems: 1024, sampler: {settings: *short}, rewards: {finished: finished}}
  - {type: sample, model: policy, problems: 256, sampler: {settings: *short}, rewards: {finished: finished}}
  - {type: meta-rm, model: judge, steps: 24, batch-size: 128, objective: {inner-learning-rate: 0.1},
      optimizer: {learning-rate: 3e-3, beta2: 0.95, moments: fresh, schedule: {shape: linear, warm-up: 4}}, evaluate-every: 0}
  - {type: sample, name: last, model: policy, problems: 8, sampler: {settings: *short}}
