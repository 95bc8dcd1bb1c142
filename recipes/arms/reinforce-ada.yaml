# Reinforce-Ada (arXiv:2510.04996) versus uniform sampling. Only the allocator differs: all arms make equal updates on
# at most 4 completions per prompt, with the mean of all samples as the baseline.
#
#   uniform-20, balanced   similar budgets: 20 per prompt, or until 2 are correct and 2 incorrect
#   uniform-4              no oversampling
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/reinforce-ada.yaml
name: reinforce-ada-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [frac_reward_zero_std]
arms:
  - name: uniform-20
    recipe: ../testbeds/typos.yaml
    set: [phases.rl.type=reinforce-ada, phases.rl.allocator=20]
  - name: balanced
    recipe: ../testbeds/typos.yaml
    set: [phases.rl.type=reinforce-ada]
  - name: uniform-4
    recipe: ../testbeds/typos.yaml
    set: [phases.rl.type=reinforce-ada, phases.rl.allocator=4]
