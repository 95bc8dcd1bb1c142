# No full run of this recipe is on record, only a shortened one.
# Three easy reasoning-gym tasks from random weights: base conversion up to 20, single-digit arithmetic and small
# fractions. SFT with 50% label noise, then GRPO with reasoning-gym's verifiers.
#
#   ./waggle train recipes/gym-easy-grpo.yaml
#
# Expect held-out/pass@1 to rise after SFT. Set task.mix to {type: paper-of, tasks: [base-conversion]} for one task, or
# to paper for all nine with the SAPO paper's settings, which need a pretrained model.
models: {policy: {type: random-llama, alphabet: "0123456789+-/_>=", max-positions: 32}}
task:
  type: reasoning-gym
  mix:
    type: weighted
    parts:
      bases: {generator: {type: base-conversion, min-base: 2, max-base: 4, min-value: 0, max-value: 20}}
      sums:
        generator:
          type: basic-arithmetic
          min-terms: 2
          max-terms: 2
          min-digits: 1
          max-digits: 1
          operators: [plus, minus]
          parentheses: false
          negation: true
      fractions:
        generator:
          type: fraction-simplification
          min-value: 1
          max-value: 9
          min-factor: 2
          max-factor: 4
          styles: [plain]
  wording: short
  demonstration-noise: 0.5
rewards: {correct: reasoning-gym}
evaluators:
  held-out:
    type: by-column
    column: kind
    values: [bases, fractions, sums]
    evaluator: {problems: 256, samples: 8, k: [1, 8], sampling: {max-tokens: 8}}
engine:
  lanes: 2
  threads-per-lane: 1
  rollout-lanes: 2
  threads-per-rollout-lane: 1
  shards: 2
  slots: 256
  micro-batch-tokens: 8192
  gradient-checkpointing: false
  head-chunk-tokens: 8192
  precision: float32
  component-timeout-seconds: 10
checkpoints: {keep-last: 2, best: held-out/pass@1}
phases:
  - type: sft
    name: warm-up
    steps: 300
    batch-size: 512
    optimizer: {learning-rate: 4e-3, beta2: 0.95, weight-decay: 0.01, schedule: {shape: constant, final-fraction: 1}}
    evaluate-every: 100
  - type: grpo
    steps: 30
    problems: 256
    sampler: {settings: {max-tokens: 8}}
    mini-batches: 4
    objective: {clip-high: 0.28}
    optimizer: {beta2: 0.95, weight-decay: 0.01, schedule: {shape: linear, warm-up: 5}}
    evaluate-every: 5
