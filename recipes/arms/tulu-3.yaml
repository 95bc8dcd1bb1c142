# What each stage of TÜLU 3 (arXiv:2411.15124) adds. After the same supervised training every arm makes 128 more updates,
# and those that learn from their own replies draw 8,192 of them.
#
#   supervised    goes on with demonstrations
#   preferences   DPO on pairs of its own replies
#   tulu-3        the same with half as many, then PPO
#   ppo           PPO straight from the supervised model
#
# A stage that an arm leaves out is a single reply, from which nothing is learned.
#
# lambda, value-bias and value-learning-rate are set as in the measured table; the defaults give a better critic.
#
#   ./waggle compare recipes/arms/tulu-3.yaml
name: tulu-3-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [entropy]
arms:
  - name: supervised
    recipe: ../tulu-3.yaml
    set:
      - &unsampled "phases.sample={type: sample, problems: 1, allocator: 1, sampler: {settings: {max-tokens: 16}}}"
      - "phases.preferences={type: sft, name: preferences, steps: 128, batch-size: 64, optimizer: {learning-rate: 4e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 6}}, evaluate-every: 0}"
      - &unreinforced "phases.rl={type: sample, name: rl, problems: 1, allocator: 1, sampler: {settings: {max-tokens: 16}}}"
  - name: preferences
    recipe: ../tulu-3.yaml
    set: ["phases.sample.steps=8", "phases.preferences.steps=128", *unreinforced]
  - name: tulu-3
    recipe: ../tulu-3.yaml
    set:
      - &lambda "phases.rl.advantage.lambda=0.95"
      - &bias "phases.rl.objective.value-bias=false"
      - &rate "phases.rl.objective.value-learning-rate=0"
  - name: ppo
    recipe: ../tulu-3.yaml
    set: [*unsampled, "phases.preferences={type: sample, name: preferences, problems: 1, allocator: 1, sampler: {settings: {max-tokens: 16}}}", "phases.rl.steps=32", *lambda, *bias, *rate]
