# RLHF with a known gold reward: SFT, reward modeling, then RL against the reward model. Compare reward/judge with
# reward/gold, which is only logged. held-out/mean-score is the gold reward, at most 4.
#
#   ./waggle train recipes/testbeds/letter-preferences.yaml
models:
  judge: &small {type: random-llama, alphabet: "=abcdefghijklmnopqrstuvwxyz", max-positions: 32}
  policy: *small
task: letter-preferences
rewards: {judge: {type: model, model: judge}, gold: gold-letters}
evaluators: {held-out: {type: mean-score, channel: gold, problems: 256, sampling: {max-tokens: 17}}}
engine: {lanes: 2, threads-per-lane: 1, rollout-lanes: 2, threads-per-rollout-lane: 1, shards: 2, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
phases:
  - {type: sft, name: warm-up, model: policy, steps: 100, batch-size: 256,
      optimizer: {learning-rate: 4e-3, beta2: 0.95, schedule: {shape: constant, final-fraction: 1}}, evaluate-every: 0}
  - {type: reward-model, name: judge, model: judge, steps: 100, batch-size: 256,
      optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 10}}, evaluate-every: 0}
  - type: grpo
    name: rl
    model: policy
    steps: 40
    problems: 64
    objective: {kl-coefficient: 0}
    sampler: {settings: {max-tokens: 17}}
    composer: {type: weighted-sum, weights: {judge: 1, gold: 0}}
    optimizer: {learning-rate: 1e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}
    evaluate-every: 10
