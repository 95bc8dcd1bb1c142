# The base recipe for comparing samplers on a flow model, which is not trained. The phase's samples also get the verdict
# of a classifier.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
#   ./waggle train recipes/testbeds/digits-search.yaml
models: {policy: digits-start/checkpoints/step-000400/policy}
task: digits
rewards: {ink: brightness}
evaluators: {ink: {type: search, problems: 20, sampler: &sampler {type: best-of-n, n: 16, settings: {max-tokens: 5}}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 128,
  precision: float32}
checkpoints: {best: ""}
phases:
  - type: sample
    problems: 40
    allocator: 1
    sampler: *sampler
    rewards: {ink: brightness, legible: digit-match}
    composer: {type: weighted-sum, weights: {ink: 1, legible: 0}}
