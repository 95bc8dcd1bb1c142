# Ablation of Light-IF (arXiv:2508.03178) with equal samples and updates: a binary reward, partial credit, and partial
# credit with the entropy bonus at two scales.
#
#   ./waggle compare recipes/arms/light-if.yaml
name: light-if-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [entropy, eval/held-out/pass@4, reward/mean]
arms:
  - name: all-or-nothing
    recipe: ../testbeds/instructions.yaml
    set:
      - "phases.rl.composer.weights={all: 1, each: 0}"
      - &plain "phases.rl.objective={type: clipped-ratio, kl-coefficient: 0.001}"
  - name: each
    recipe: ../testbeds/instructions.yaml
    set: [*plain]
  - name: each-with-entropy
    recipe: ../testbeds/instructions.yaml
    set: []
  - name: each-with-more-entropy
    recipe: ../testbeds/instructions.yaml
    set: [phases.rl.objective.scale=1]
