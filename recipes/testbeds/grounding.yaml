# Locating a lettered box on a character grid: SFT on noisy data, then gui-g1.
#
#   ./waggle train recipes/testbeds/grounding.yaml
models: {policy: {type: random-llama, alphabet: "\n.,?AB0123456789", max-positions: 64, hidden-size: 64,
  intermediate-size: 128}}
task: {type: grounding, size: 6, boxes: 1, max-side: 4, prompt: "{screen}\n{label}?", demonstration-noise: 0.5}
rewards: {box: grounding, difficulty: {type: column, name: difficulty}}
evaluators: {held-out: {type: pass-at-k, problems: 256, samples: 2, channel: box, sampling: {max-tokens: 10}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - {type: sft, name: warm-up, steps: 250, batch-size: 32, evaluate-every: 0,
      optimizer: {learning-rate: 5e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 10, final-fraction: 0.1}}}
  - type: gui-g1
    name: rl
    steps: 20
    problems: 16
    sampler: {settings: {max-tokens: 10}}
    composer: {type: weighted-sum, weights: {box: 1, difficulty: 0}}
    optimizer: {learning-rate: 1e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 2}}
    evaluate-every: 0
