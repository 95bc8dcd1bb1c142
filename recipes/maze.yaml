# A multi-turn agent from scratch: fetch the key in a 4 × 4 grid, then reach the exit. SFT on a teacher whose moves are
# half random, then RLOO on success alone.
#
#   ./waggle train recipes/maze.yaml
models:
  policy:
    type: random-llama
    alphabet: "0123456789,-+!neswlx"
    hidden-size: 64
    intermediate-size: 128
    max-positions: 128
    chat-template: "{% for m in messages %}{{ m.content }}{{ eos_token if m.role == 'assistant' }}{% endfor %}"
task: maze
environment: maze
episodes: {max-turns: 12, max-turn-tokens: 2}
rewards: {success: environment}
evaluators: {held-out: {type: pass-at-k, problems: 256, sampling: {max-tokens: 64}}}
engine: {lanes: 2, threads-per-lane: 1, rollout-lanes: 2, threads-per-rollout-lane: 1, shards: 1, slots: 128,
  gradient-checkpointing: false, precision: float32}
phases:
  - {type: sft, name: warm-up, steps: 300, batch-size: 32, evaluate-every: 0,
      optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: constant, final-fraction: 1}}}
  - {type: rloo, name: rl, steps: 60, problems: 16, allocator: 8, sampler: {settings: {max-tokens: 64}},
      objective: {kl-coefficient: 0}, evaluate-every: 20,
      optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, final-fraction: 1}}}
