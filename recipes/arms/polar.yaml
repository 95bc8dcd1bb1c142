# POLAR's pre-training (arXiv:2507.05197) and its labelled pairs, alone and together. The first two arms make equally
# many updates, and all share the pool of policies.
#
#   ./waggle compare recipes/arms/polar.yaml
name: polar-arms
seeds: [1, 2, 3]
metric: pair_accuracy/rm
columns: []
arms:
  - name: labels
    recipe: ../testbeds/policy-pool.yaml
    set: [phases.polar.steps=1, phases.labels.steps=224, phases.labels.optimizer.learning-rate=3e-3]
  - name: both
    recipe: ../testbeds/policy-pool.yaml
    set: []
  - name: pre-training
    recipe: ../testbeds/policy-pool.yaml
    set: [phases.labels.steps=1, phases.labels.optimizer.learning-rate=1e-9]
