# RPO (arXiv:2407.12164) against SFT on the same four images, for 20 updates or until the harmonic reward falls.
# RPO also samples an image for each. Its DPO term has a slope below beta, so only a beta above 1 can cancel its SFT term.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
#   ./waggle compare recipes/arms/rpo.yaml
name: rpo-arms
seeds: [1, 2, 3]
metric: harmonic/mean-score
columns: [reward/subject, reward/legible]
arms:
  - name: sft
    recipe: ../testbeds/digits-subject.yaml
    set:
      - &sft >-
        phases.tuning={type: sft, name: tuning, steps: 20, batch-size: 4, evaluate-every: 0,
          task: {type: image-folder, path: recipes/data/subject, held-out: 0},
          optimizer: {learning-rate: 3e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}}
  - name: sft-early-stopping
    recipe: ../testbeds/digits-subject.yaml
    set: [*sft, phases.tuning.evaluate-every=2, "phases.tuning.early-stopping={metric: harmonic/mean-score, patience: 1}"]
  - name: rpo
    recipe: ../testbeds/digits-subject.yaml
    set: []
  - name: rpo-beta-2
    recipe: ../testbeds/digits-subject.yaml
    set: [phases.tuning.objective.beta=2, phases.tuning.evaluate-every=0, phases.tuning.early-stopping.patience=0]
