# A critic (PPO with GAE, arXiv:1707.06347) against groups that are compared among themselves, at equal numbers of samples,
# updates and problems.
#
#   ppo            one completion of each of 1,024 problems; the critic says what to expect
#   no-critic      the same without: rewards less the mean of the batch (REINFORCE++)
#   grpo           eight completions of each of 128 problems
#
# lambda, value-bias and value-learning-rate are set as in the measured table; the defaults give a better critic.
#
#   ./waggle compare recipes/arms/ppo.yaml
name: ppo-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/mean, entropy, critic/loss]
arms:
  - name: grpo
    recipe: ../uneven-sums.yaml
    set:
      - &rl "phases.rl={type: grpo, name: rl, steps: 30, problems: 128, allocator: 8, sampler: {settings: {max-tokens: 5}}, mini-batches: 4, optimizer: {learning-rate: 3e-4, beta2: 0.95, weight-decay: 0.01, schedule: {shape: linear, warm-up: 5}}, evaluate-every: 0}"
  - name: ppo
    recipe: ../uneven-sums.yaml
    set:
      - *rl
      - &single "phases.rl.problems=1024"
      - "phases.rl.allocator=1"
      - "phases.rl.selector=all"
      - "phases.rl.advantage={type: gae, lambda: 0.95}"
      - "phases.rl.objective={type: actor-critic, value-bias: false, value-learning-rate: 0}"
  - name: no-critic
    recipe: ../uneven-sums.yaml
    set: [*rl, *single, "phases.rl.allocator=1", "phases.rl.selector=all", "phases.rl.advantage=batch-mean"]
