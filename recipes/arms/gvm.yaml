# GVM (arXiv:2505.02391) versus uniform allocation. Both arms sample 16 completions per prompt on average, including
# pilot samples, and make the same number of RAFT++ updates.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/gvm.yaml
name: gvm-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/mean]
arms:
  - name: uniform
    recipe: ../testbeds/typos.yaml
    set: [phases.rl.type=gvm, phases.rl.allocator=16]
  - name: gvm
    recipe: ../testbeds/typos.yaml
    set: [phases.rl.type=gvm]
