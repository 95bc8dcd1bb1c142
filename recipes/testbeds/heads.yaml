# EconProver's heads: four soft prefixes on a frozen model, each trained by PPO on sums of one difficulty. The evaluator
# draws one completion from each, so hit@4 is the share of held-out sums that some head solves.
#
#   ./waggle train recipes/testbeds/heads-start.yaml --run heads-start
#   ./waggle train recipes/testbeds/heads.yaml
models: {policy: heads-start/checkpoints/step-000250/policy}
task:
  type: table
  sql: >-
    SELECT concat(a, '+', b, '=') AS prompt, string(a + b) AS answer
    FROM range(10, 50) x(a), range(10, 50) y(b) WHERE pmod(hash(a, b), 4) > 0 ORDER BY a, b
  held-out:
    type: table
    sql: >-
      SELECT concat(a, '+', b, '=') AS prompt, string(a + b) AS answer
      FROM range(10, 50) x(a), range(10, 50) y(b) WHERE pmod(hash(a, b), 4) = 0 ORDER BY a, b
rewards: {correct: exact-match}
evaluators:
  held-out:
    type: search
    problems: 420
    samples: 4
    k: [4]
    sampler: &heads {type: econ-prover, prefixes: [AB, CD, EF, GH], settings: {max-tokens: 3}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 8192, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - {type: sample, problems: 512, allocator: 16, sampler: *heads}
  - type: econ-prover-heads
    name: heads
    steps: 20
    problems: 128
    allocator: 4
    sampler: {<<: *heads, soft: true}
    selector: all
    advantage: gae
    objective: {type: actor-critic, policy: clipped-ratio}
    optimizer: {learning-rate: 1e-2, schedule: {warm-up: 0}}
    evaluate-every: 0
