# SPCT (arXiv:2504.02495) with and without its first stage, SFT on the judge's own correct critiques.
#
#   ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
#   ./waggle compare recipes/arms/spct.yaml
name: spct-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [pair_accuracy/greedy, pair_accuracy/votes, pair_accuracy/meta-votes]
arms:
  - name: rl-only
    recipe: ../testbeds/principles.yaml
    set: [phases.judge-sft.steps=1, phases.judge-sft.optimizer.learning-rate=1e-9]
  - name: spct
    recipe: ../testbeds/principles.yaml
    set: []
