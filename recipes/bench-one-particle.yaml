# The overhead of a search: plain sampling and FK steering with one particle take turns on the same amount of work.
# Compare time/rollout in metrics.jsonl.
#
#   ./waggle train recipes/bench-one-particle.yaml
models: {policy: distilbert/distilgpt2}
task: {path: recipes/data/reviews, format: jsonl, max-tokens: 64}
rewards: finished
evaluators: {}
engine: {precision: float32, slots: 32}
phases:
  - type: rounds
    times: 4
    phases:
      - {type: sample, name: plain, problems: 16, sampler: {settings: &settings {min-tokens: 16, max-tokens: 16}}}
      - {type: sample, name: one-particle, problems: 16, sampler: {type: fk-steering, particles: 1, settings: *settings}}
