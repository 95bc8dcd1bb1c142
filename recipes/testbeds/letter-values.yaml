# RLHF with a known gold reward: SFT, reward modeling, then RL against the reward model. Compare reward/judge with
# reward/gold, which is only logged. held-out/mean-score is the gold reward, at most 4.8, and held-out/accuracy is the
# reward model's on the policy's completions.
#
#   ./waggle train recipes/testbeds/letter-values.yaml
models:
  judge: &small {type: random-llama, alphabet: "=abcdefghijklmnopqrstuvwxyz", max-positions: 16, layers: 1,
    hidden-size: 32, intermediate-size: 64}
  policy: *small
task: letter-values
rewards: {judge: {type: model, model: judge}, gold: gold-values}
evaluators:
  held-out: {type: reward-accuracy, judge: judge, channel: gold, problems: 128, sampling: {max-tokens: 8}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - {type: reward-model, name: judge, model: judge, steps: 32, batch-size: 64,
      optimizer: &fast {learning-rate: 1e-2, beta2: 0.95, schedule: {shape: linear, warm-up: 4}}, evaluate-every: 0}
  - {type: sft, name: warm-up, model: policy, steps: 60, batch-size: 64, optimizer: *fast, evaluate-every: 0}
  - type: grpo
    name: rl
    model: policy
    steps: 30
    problems: 16
    sampler: {settings: {max-tokens: 8}}
    composer: {type: weighted-sum, weights: {judge: 1, gold: 0}}
    objective: {kl-coefficient: 0.05}
    optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}
    evaluate-every: 10
