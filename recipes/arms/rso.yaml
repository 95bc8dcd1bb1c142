# Sources of DPO pairs (RSO, arXiv:2309.06657), with equal labels, pairs and updates. The last two arms sample 24
# completions for each of 256 prompts and rank them with a reward model. The metric is the gold reward.
#
#   direct      the labelled pairs that the reward model is trained on
#   any         pairs from 8 random completions per prompt
#   rso         pairs from 8 completions accepted by rejection sampling
#
#   ./waggle compare recipes/arms/rso.yaml
name: rso-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [rewards/accuracies, rewards/margins, logps/chosen]
arms:
  - name: direct
    recipe: ../testbeds/letter-values.yaml
    set:
      - >-
        phases.rl={type: dpo, name: rl, model: policy, task: letter-values, steps: 32, batch-size: 64,
          objective: {type: dpo, beta: 0.05},
          optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}, evaluate-every: 0}
  - name: any
    recipe: ../testbeds/letter-values.yaml
    set:
      - &ranked >-
        phases.rl={type: rounds, times: 1, phases: [
          {type: sample, model: policy, problems: 256, allocator: 24,
            composer: {type: weighted-sum, weights: {judge: 1, gold: 0}}, sampler: {settings: {max-tokens: 8}}},
          {type: rso, name: rl, model: policy, steps: 32, problems: 16, completions: recorded,
            task: {type: query, sql: SELECT * FROM rollouts}, sampler: {settings: {max-tokens: 8}},
            composer: {type: weighted-sum, weights: {judge: 1, gold: 0}},
            optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}, evaluate-every: 0}]}
      - phases.rl-1.selector.beta=1e9
  - name: rso
    recipe: ../testbeds/letter-values.yaml
    set: [*ranked]
