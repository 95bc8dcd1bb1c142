# Teaches a flow model a new subject from four images: an inverted zero. subject/mean-score is the similarity to it for
# the prompt 0, and legible/mean-score shows whether the ten prompts still give their digits. It needs Pillow.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
#   ./waggle train recipes/testbeds/digits-subject.yaml
models: {policy: digits-start/checkpoints/step-000400/policy}
task: digits
rewards:
  subject: {type: trl, file: recipes/data/subject/similarity.py, function: subject}
  legible: digit-match
evaluators:
  subject: &scored {type: mean-score, problems: 100, samples: 1, channel: subject, sampling: {max-tokens: 10, temperature: 0}}
  legible: {<<: *scored, channel: legible}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 128,
  micro-batch-tokens: 2560, precision: float32}
checkpoints: {best: ""}
phases:
  - type: rpo
    name: tuning
    steps: 20
    task: {type: image-folder, path: recipes/data/subject, held-out: 0}
    rewards: {legible: digit-match}
    sampler: {steps: 10}
    optimizer: {learning-rate: 3e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}
    evaluate-every: 0
