# On-policy sampling and negative gradients (arXiv:2404.14367), with equal samples and updates. best-of-n-negative and
# reinforce use negative gradients; best-of-n and AWR do not. The -offline arms generate all samples before the first
# update and train with the recorded log-probabilities.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/on-policy.yaml
name: on-policy-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/mean, entropy]
arms:
  - name: best-of-n
    recipe: ../testbeds/typos.yaml
    set:
      - &fresh "phases.rl={type: best-of-n, name: rl, steps: 12, problems: 32, allocator: 10,
          sampler: {settings: {max-tokens: 6}},
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}},
          evaluate-every: 0}"
  - name: best-of-n-negative
    recipe: ../testbeds/typos.yaml
    set: [*fresh, "phases.rl.type=best-of-n-negative"]
  - name: awr
    recipe: ../testbeds/typos.yaml
    set: [*fresh, "phases.rl.type=awr"]
  - name: reinforce
    recipe: ../testbeds/typos.yaml
    set: [*fresh, "phases.rl.type=reinforce"]
  - name: best-of-n-offline
    recipe: ../testbeds/typos.yaml
    set:
      - &offline "phases.rl={type: rounds, times: 1,
          phases: [{type: sample, problems: 384, allocator: 10, sampler: {settings: {max-tokens: 6}}},
          {type: best-of-n, name: rl, steps: 12, problems: 32, completions: recorded,
          task: {type: query, sql: SELECT * FROM rollouts}, sampler: {settings: {max-tokens: 6}},
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}},
          evaluate-every: 0}]}"
  - name: best-of-n-negative-offline
    recipe: ../testbeds/typos.yaml
    set: [*offline, "phases.rl-1.type=best-of-n-negative"]
  - name: reinforce-offline
    recipe: ../testbeds/typos.yaml
    set: [*offline, "phases.rl-1.type=reinforce"]
