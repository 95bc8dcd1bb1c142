# Covers what differs between Spark versions: Arrow compression, Parquet, SQL and Kryo's registered classes.
models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 32, intermediate-size: 64, max-positions: 128}}
task: {type: dataset, path: sums.arrow, decontaminate: {type: n-grams}}
rewards: random
evaluators: {}
engine: {precision: float32, threads-per-lane: 1, threads-per-rollout-lane: 1}
phases:
  - {type: grpo, steps: 1, problems: 8, allocator: 4, sampler: {settings: {max-tokens: 3}}}
  - type: dpo
    steps: 1
    batch-size: 4
    optimizer: {schedule: {warm-up: 0}}
    task:
      type: query
      whole-only: false
      sql: |-
        SELECT prompt, chosen, rejected FROM rollout_pairs
        WHERE chosen <> '' AND rejected <> ''
