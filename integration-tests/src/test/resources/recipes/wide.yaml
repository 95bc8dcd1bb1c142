# One step of a model with 2,832 weights, on one lane. With an epsilon of 1, AdamW's update is nearly proportional to the
# gradient, so it neither hides an error of scale nor magnifies the rounding of a value near 0.
models:
  policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 16, intermediate-size: 32, layers: 1, heads: 2,
    key-value-heads: 2, init-std: 0.2}
task: {type: addition, min-operand: 10, max-operand: 99, max-sum: 198, prompt: "{a}+{b}=", held-out: 62}
rewards: {coin: {type: tallied, reward: random}}
evaluators: {}
engine: {lanes: 1, rollout-lanes: 1, shards: 1, threads-per-lane: 1, threads-per-rollout-lane: 1, slots: 16,
  precision: float32, component-timeout-seconds: 300}
phases:
  - {name: wide, steps: 1, PHASE, optimizer: {learning-rate: 1, epsilon: 1, clip-norm: 0, schedule: {warm-up: 0}}}
