# POLAR on a pool of 24 policies. In each round, SFT moves the policy to a new style, which is three of sixteen letters.
# The reward model learns to recognize styles, and then trains on 200 labelled pairs. In those, the chosen completion
# resembles the reference in the prompt, whose style is new. The last phase logs the accuracy on 1,000 such pairs.
#
#   ./waggle train recipes/testbeds/policy-pool.yaml
models:
  rm: &small {type: random-llama, alphabet: "\n=0123456789abcdef", max-positions: 32, hidden-size: 48,
    intermediate-size: 96}
  policy: {<<: *small, layers: 1}
task: {type: table, held-out: 0, sql: "SELECT id || '=' AS prompt FROM range(64)"}
rewards: {finished: finished}
evaluators: {}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - type: rounds
    times: 24
    phases:
      - type: sample
        model: policy
        problems: 64
        allocator: 16
        sampler: {settings: {min-tokens: 5, max-tokens: 5}}
      - type: sft
        model: policy
        steps: 8
        batch-size: 32
        task:
          type: query
          sql: |-
            SELECT id % 64 || '=' AS prompt, translate(substr(md5(string(id)), 1, 5), '0123456789abcdef',
              repeat(substr(md5(string((SELECT max(step) FROM rollouts))), 1, 3), 6)) AS completion
            FROM range(256)
        optimizer: {learning-rate: 2e-2, beta2: 0.95, moments: fresh, schedule: {shape: linear, warm-up: 0}}
  - {type: polar, model: rm, steps: 200, batch-size: 32,
      optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 10}}}
  - type: reward-model
    name: labels
    model: rm
    steps: 25
    batch-size: 32
    task:
      type: table
      held-out: 0
      columns: {prompt: prompt, chosen: chosen, rejected: rejected}
      sql: |-
        WITH drawn AS (SELECT id % 64 || '=' AS problem, md5('train' || id) AS r FROM range(200)),
        styled AS (
          SELECT *, translate(substr(r, 1, 8), '0123456789abcdef', repeat(substr(r, 9, 3), 6)) AS same,
            translate(substr(r, 12, 3), '0123456789abcdef', repeat(substr(r, 15, 3), 6)) AS other
          FROM drawn)
        SELECT concat(problem, left(same, 5), '\n', problem) AS prompt,
          substr(r, 18, 2) || right(same, 3) AS chosen, substr(r, 20, 2) || other AS rejected
        FROM styled
    optimizer: {learning-rate: 1e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}
  - type: score
    steps: 1
    name: test
    model: policy
    problems: 1000
    rewards: {rm: {type: model, model: rm}}
    task:
      type: table
      held-out: 0
      sql: |-
        WITH drawn AS (SELECT id % 64 || '=' AS problem, md5('test' || id) AS r FROM range(1000)),
        styled AS (
          SELECT *, translate(substr(r, 1, 8), '0123456789abcdef', repeat(substr(r, 9, 3), 6)) AS same,
            translate(substr(r, 12, 3), '0123456789abcdef', repeat(substr(r, 15, 3), 6)) AS other
          FROM drawn)
        SELECT concat(problem, left(same, 5), '\n', problem) AS prompt,
          substr(r, 18, 2) || right(same, 3) AS chosen, substr(r, 20, 2) || other AS rejected
        FROM styled
