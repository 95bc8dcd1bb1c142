# The policy from which arms/econ-prover.yaml starts. SFT stops while many sums are wrong. Each example has one of four
# prefixes, at random, so none starts out specialized by difficulty.
#
#   ./waggle train recipes/testbeds/heads-start.yaml --run heads-start
models:
  policy: {type: random-llama, alphabet: "0123456789+=ABCDEFGH", hidden-size: 48, intermediate-size: 128, max-positions: 16,
    tied-embeddings: false}
task:
  type: table
  held-out: 0
  sql: >-
    SELECT concat(a, '+', b, '=', substr('ABCDEFGH', 1 + 2 * pmod(hash(b, a, 1), 4), 2)) AS prompt, string(a + b) AS completion
    FROM range(10, 50) x(a), range(10, 50) y(b) WHERE pmod(hash(a, b), 4) > 0 ORDER BY a, b
evaluators: {}
engine: {lanes: 1, threads-per-lane: 1, shards: 1, micro-batch-tokens: 8192, gradient-checkpointing: false, precision: float32}
phases:
  - {type: sft, steps: 250, batch-size: 128, optimizer: {learning-rate: 6e-3}, evaluate-every: 0}
