# RPO (arXiv:2407.12164) against SFT on the same four images, with equal updates. RPO also samples an image for each.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
#   ./waggle compare recipes/arms/rpo.yaml
name: rpo-arms
seeds: [1, 2, 3]
metric: legible/mean-score
columns: [eval/subject/mean-score]
arms:
  - name: sft
    recipe: ../testbeds/digits-subject.yaml
    set:
      - >-
        phases.tuning={type: sft, name: tuning, steps: 20, batch-size: 4, evaluate-every: 0,
          task: {type: image-folder, path: recipes/data/subject, held-out: 0},
          optimizer: {learning-rate: 3e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}}
  - name: rpo
    recipe: ../testbeds/digits-subject.yaml
    set: []
  - name: rpo-beta-3
    recipe: ../testbeds/digits-subject.yaml
    set: [phases.tuning.objective.beta=3]
