# Tool call rewards (ToolRL, arXiv:2504.13958) with equal samples and updates: binary, partial credit, and partial
# credit with a decaying format weight.
#
#   ./waggle compare recipes/arms/tool-rl.yaml
name: tool-rl-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/mean, frac_reward_zero_std, entropy]
arms:
  - name: all-or-nothing
    recipe: ../testbeds/tool-calls.yaml
    set:
      - "phases.rl.rewards={calls: {type: tool-calls, partial-credit: false, first-form-share: 0, last-form-share: 0}}"
  - name: parts
    recipe: ../testbeds/tool-calls.yaml
    set: ["phases.rl.rewards={calls: {type: tool-calls, first-form-share: 0.142857}}"]
  - name: parts-and-schedule
    recipe: ../testbeds/tool-calls.yaml
    set: []
