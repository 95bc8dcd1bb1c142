# GRPO on episodes of three turns. Tests set the data.
name: tiny-episodes
models: ../executor/src/test/resources/golden/models/llama-tied
task: DATA
environment: counter
episodes: {max-turn-tokens: 4}
rewards: environment
evaluators: {held-out: {type: mean-score, samples: 1, sampling: {max-tokens: 96}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 2, precision: float32}
phases:
  - type: grpo
    name: rl
    steps: 2
    problems: 2
    mini-batches: 1
    allocator: {type: fixed, group-size: 4}
    sampler: {type: plain, settings: {max-tokens: 96, temperature: 0.8}}
    optimizer: {learning-rate: 1e-3, schedule: {shape: constant, warm-up: 0}}
