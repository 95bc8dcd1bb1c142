# A flow model from random weights: flow matching on 8 × 8 handwritten digits, then Flow-GRPO for bolder strokes.
#
#   ./waggle train recipes/digits-flow-grpo.yaml
#
# The reward is the amount of ink. A nearest-neighbor classifier, which is only evaluated, checks that the digits stay legible.
models: {policy: {type: from-config, path: recipes/models/digits, prompts: {type: guided, scale: 1}}}
task: digits
rewards: {ink: brightness, legible: digit-match}
evaluators:
  ink: &scored {type: mean-score, problems: 256, samples: 1, channel: ink, sampling: {max-tokens: 10, temperature: 0}}
  legible: {<<: *scored, channel: legible}
  varied: {type: diversity, problems: 40, sampling: {max-tokens: 10}}
engine: {lanes: 2, threads-per-lane: 1, rollout-lanes: 2, threads-per-rollout-lane: 1, shards: 1, slots: 128,
  micro-batch-tokens: 2560, precision: float32}
phases:
  - {type: sft, name: pretraining, steps: 500, batch-size: 128, evaluate-every: 0,
      optimizer: {learning-rate: 4e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 20, final-fraction: 0.05}}}
  - {type: flow-grpo, steps: 30, problems: 10, allocator: 8, rewards: {ink: brightness}, evaluate-every: 0,
      objective: {kl-coefficient: 0.25}, optimizer: {learning-rate: 1e-4, beta2: 0.95}}
