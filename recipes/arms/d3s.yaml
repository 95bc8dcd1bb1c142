# D3S (arXiv:2509.22115) versus GRPO, with equal rollouts and updates. selected_ratio is the fraction of samples kept.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/d3s.yaml
name: d3s-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [selected_ratio]
arms:
  - name: grpo
    recipe: ../testbeds/typos.yaml
    set: []
  - name: d3s
    recipe: ../testbeds/typos.yaml
    set: [phases.rl.type=d3s]
