checkpoints:
  every: 1
  keep-last: 2
engine:
  lanes: 1
  precision: float32
  rollout-lanes: 1
  shards: 2
  threads-per-lane: 1
  threads-per-rollout-lane: 1
models:
  policy:
    alphabet: "0123456789+="
    heads: 2
    hidden-size: 8
    intermediate-size: 8
    layers: 1
    max-positions: 16
    type: random-llama
name: "old"
phases:
  - name: "ppo"
    problems: 16
    sampler:
      settings:
        max-tokens: 3
    steps: 2
    type: ppo
rewards:
  digit:
    pattern: "^[0-4].*"
    type: regex
task:
  held-out: 0
  max-operand: 4
  max-sum: 8
  min-operand: 1
  prompt: "{a}+{b}="
  type: addition
