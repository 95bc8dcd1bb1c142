# The stages of TÜLU 3 (arXiv:2411.15124) after SFT.
#
#   on-policy   DPO on pairs of the policy's own completions
#   mixed       DPO on as many pairs, with an off-policy completion added to each prompt's pool
#   tulu-3      the same, then RLVR
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/tulu-3.yaml
name: tulu-3-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: []
arms:
  - name: on-policy
    recipe: ../testbeds/typos.yaml
    set:
      - "phases=[{type: sample, problems: 256, allocator: 4, sampler: {settings: {max-tokens: 6}}},
          {type: tulu-dpo, steps: 4, evaluate-every: 0,
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}}]"
  - name: mixed
    recipe: ../testbeds/typos.yaml
    set:
      - "phases=[{type: sample, problems: 256, allocator: 4, sampler: {settings: {max-tokens: 6}}},
          {type: score, steps: 1, task: {type: query, sql: 'SELECT DISTINCT prompt, answer, answer AS completion FROM rollouts'}},
          {type: tulu-dpo, steps: 4, evaluate-every: 0,
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}}]"
  - name: tulu-3
    recipe: ../tulu-3.yaml
    set: []
