# Teaches a flow model a new subject from four images: an inverted zero. Training stops when RPO's harmonic reward falls.
# The phase test then logs reward/subject, the similarity to the subject for the prompt 0, and reward/legible, which
# shows whether the ten prompts still give their digits. It needs Pillow.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
#   ./waggle train recipes/testbeds/digits-subject.yaml
models: {policy: digits-start/checkpoints/step-000400/policy}
task: digits
rewards:
  harmonic: {type: trl, file: recipes/data/subject/similarity.py, function: harmonic}
evaluators:
  harmonic: {type: mean-score, problems: 40, samples: 1, sampling: {max-tokens: 10, temperature: 0}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 128,
  micro-batch-tokens: 2560, precision: float32}
checkpoints: {best: ""}
phases:
  - type: rpo
    name: tuning
    steps: 20
    task: {type: image-folder, path: recipes/data/subject, held-out: 0}
    rewards: {prompt-match: digit-match}
    sampler: {steps: 10}
    optimizer: {learning-rate: 3e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}
    evaluate-every: 2
    early-stopping: {metric: harmonic/mean-score, patience: 1}
  - type: sample
    name: test
    problems: 100
    allocator: 1
    sampler: {settings: {max-tokens: 10}}
    rewards:
      subject: {type: trl, file: recipes/data/subject/similarity.py, function: subject}
      legible: digit-match
