# PPO with GAE (arXiv:1707.06347) versus critic-free baselines, with equal samples and updates.
#
#   grpo        32 prompts with 8 completions each
#   ppo         256 prompts with 1 completion each
#   no-critic   the same with a batch-mean baseline (REINFORCE++)
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/ppo.yaml
name: ppo-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [entropy]
arms:
  - name: grpo
    recipe: ../testbeds/typos.yaml
    set: []
  - name: ppo
    recipe: ../testbeds/typos.yaml
    set: [phases.rl.type=ppo, phases.rl.problems=256, phases.rl.epochs=1]
  - name: no-critic
    recipe: ../testbeds/typos.yaml
    set: [phases.rl.type=reinforce-plus-plus, phases.rl.problems=256]
