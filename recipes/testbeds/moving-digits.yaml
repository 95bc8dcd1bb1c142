# A video model from random weights: SFT on 8 frames of a moving digit, then InstructVideo for more ink. The evaluators
# generate from noise, and ink/mean-score covers all frames.
#
#   ./waggle train recipes/testbeds/moving-digits.yaml
models: {policy: {type: from-config, path: recipes/models/moving-digits}}
task: {type: digits, frames: 8}
rewards: {ink: brightness}
evaluators:
  ink: {type: mean-score, problems: 64, samples: 1, sampling: {max-tokens: 20, temperature: 0}}
  varied: {type: diversity, problems: 8, sampling: {max-tokens: 20}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 64,
  micro-batch-tokens: 2560, precision: float32}
checkpoints: {best: ""}
phases:
  - {type: sft, name: pretraining, steps: 200, batch-size: 32, evaluate-every: 0,
      optimizer: {learning-rate: 4e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 10, final-fraction: 0.05}}}
  - type: instruct-video
    name: rl
    steps: 6
    problems: 16
    rewards: {ink: {type: frames, reward: brightness}}
    optimizer: {learning-rate: 2e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}
    evaluate-every: 0
