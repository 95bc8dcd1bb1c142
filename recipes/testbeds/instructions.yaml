# Generating strings under constraints: SFT on noisy data, then light-if.
#
#   ./waggle train recipes/testbeds/instructions.yaml
models: {policy: {type: random-llama, alphabet: " ,=ABCDabcdefghijklmnopqrstuvwxyz0123456789", max-positions: 80,
  hidden-size: 64, intermediate-size: 128}}
task: {type: instructions, constraints: 4, letters: ABCD, max-length: 5, prompt: "{constraints}=", demonstration-noise: 0.3}
rewards: {all: {type: instruction-following, partial-credit: false}, each: instruction-following}
evaluators: {held-out: {type: pass-at-k, problems: 256, channel: all, samples: 4, k: [1, 4], sampling: {max-tokens: 8}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - {type: sft, name: warm-up, steps: 600, batch-size: 32, evaluate-every: 0,
      optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 10, final-fraction: 0.1}}}
  - type: light-if
    name: rl
    steps: 20
    problems: 16
    sampler: {settings: {max-tokens: 8}}
    composer: {type: weighted-sum, weights: {all: 0, each: 1}}
    objective: {scale: 0.02}
    optimizer: {learning-rate: 3e-4, beta2: 0.95, schedule: {shape: linear, warm-up: 2}}
    evaluate-every: 0
