# Iterative DPO with rejected completions from the current policy, or also from the initial one (arXiv:2508.06026). Each
# of 12 rounds samples 7 completions for the same 128 prompts and makes 6 updates. A fixed reward model stands in for
# the policy's own grades, and there is no look-ahead copy. The metric is the gold reward.
#
#   ./waggle compare recipes/arms/temporal-self-rewarding.yaml
name: temporal-self-rewarding-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [rewards/margins]
arms:
  - name: present
    recipe: ../testbeds/letter-values.yaml
    set:
      - >-
        phases.rl={type: rounds, times: 12, phases: [
          {type: sample, name: present, model: policy, task: letter-values, problems: 128, allocator: 7,
            rewards: {judge: {type: model, model: judge}}, sampler: {settings: {max-tokens: 8}}},
          {type: self-rewarding, name: learn, model: policy, steps: 6, evaluate-every: 0,
            optimizer: {learning-rate: 2e-3, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]}
  - name: past
    recipe: ../testbeds/letter-values.yaml
    set:
      - >-
        phases.rl={type: rounds, times: 12, phases: [
          {type: sample, name: present, model: policy, task: letter-values, problems: 128, allocator: 7,
            rewards: {judge: {type: model, model: judge}}, sampler: {settings: {max-tokens: 8}}},
          {type: temporal-self-rewarding, name: learn, model: policy, steps: 6, evaluate-every: 0,
            optimizer: {learning-rate: 2e-3, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]}
