# Self-training on curated samples (arXiv:2407.09499): 15 steps of SFT on one of k completions, sampled by reward. k = 1
# is the uncurated control. One arm trains on real data every fifth step.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/luce.yaml
name: luce-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/mean, reward/std, entropy]
arms:
  - name: k1
    recipe: ../testbeds/typos.yaml
    set:
      - &rl "phases.rl={type: luce, name: rl, steps: 15, problems: 128, allocator: 1,
          selector: {type: luce, temperature: 0.5}, sampler: {settings: {max-tokens: 6}},
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}},
          evaluate-every: 0}"
  - name: k2
    recipe: ../testbeds/typos.yaml
    set: [*rl, "phases.rl.allocator=2"]
  - name: k4
    recipe: ../testbeds/typos.yaml
    set: [*rl, "phases.rl.allocator=4"]
  - name: k4-real-data
    recipe: ../testbeds/typos.yaml
    set:
      - "phases.rl={type: rounds, times: 3, phases: [{type: luce, name: rl, steps: 4, problems: 128, allocator: 4,
          selector: {type: luce, temperature: 0.5}, sampler: {settings: {max-tokens: 6}},
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}},
          evaluate-every: 0}, {type: sft, name: real, steps: 1, batch-size: 128,
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}},
          evaluate-every: 0}]}"
