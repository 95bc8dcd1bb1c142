# Policy filtration (PF-PPO, arXiv:2409.06957) against a learned reward model, with equal samples, training sequences
# and updates: 5 completions per prompt, resampled 5 times. The metric is the gold reward.
#
#   ./waggle compare recipes/arms/pf-ppo.yaml
name: pf-ppo-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [reward/gold, reward/judge, entropy]
arms:
  - name: all
    recipe: ../testbeds/letter-values.yaml
    set:
      - &rl >-
        phases.rl={type: pf-ppo, name: rl, model: policy, steps: 48, problems: 32, mini-batches: 2,
          composer: {type: weighted-sum, weights: {judge: 1, gold: 0}}, sampler: {settings: {max-tokens: 8}},
          optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}, evaluate-every: 0}
      - phases.rl.selector=all
  - name: best-and-random
    recipe: ../testbeds/letter-values.yaml
    set: [*rl]
  - name: best-and-worst
    recipe: ../testbeds/letter-values.yaml
    set: [*rl, phases.rl.selector.filter=best-and-worst]
