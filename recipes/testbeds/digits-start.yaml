# The flow model of digits-flow-grpo.yaml before RL, from which the comparisons on digits.yaml start.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
models: {policy: {type: from-config, path: recipes/models/digits, prompts: {type: guided, scale: 1}}}
task: digits
rewards: {legible: digit-match}
evaluators: {legible: {type: mean-score, problems: 256, samples: 1, sampling: {max-tokens: 10, temperature: 0}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 128,
  micro-batch-tokens: 2560, precision: float32}
phases:
  - {type: sft, steps: 400, batch-size: 96, evaluate-every: 0,
      optimizer: {learning-rate: 4e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 20, final-fraction: 0.05}}}
