# The SFT model from which the comparisons on typos.yaml start. It copies some words always and others almost never.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
models: {policy: {type: random-llama, alphabet: "abcdefgh=", max-positions: 16, hidden-size: 64, intermediate-size: 128}}
task: {type: typos, prompt: "{word}="}
rewards: {correct: exact-match}
evaluators: {held-out: {type: pass-at-k, problems: 256, samples: 8, k: [1, 8], sampling: {max-tokens: 6}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  gradient-checkpointing: false, precision: float32}
phases:
  - {type: sft, steps: 80, batch-size: 128, evaluate-every: 0,
      optimizer: {learning-rate: 5e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 5}}}
