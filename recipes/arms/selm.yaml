# SELM's exploration term (arXiv:2405.19332). Each of 4 iterations samples 8 completions for 128 prompts, ranks them
# with a reward model and makes 4 updates on the best and worst. The metric is the gold reward, for which most of the
# best letters are rare.
#
#   dpo           alpha 0 (iterative DPO)
#   selm          alpha 0.001, as in the paper
#   strong        alpha 0.1
#
#   ./waggle compare recipes/arms/selm.yaml
name: selm-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [rewards/typical, rewards/margins, entropy, reward/judge]
arms:
  - name: dpo
    recipe: ../testbeds/letter-values.yaml
    set:
      - &rl >-
        phases.rl={type: selm, name: rl, model: policy, steps: 4, problems: 128, allocator: 8, mini-batches: 4,
          objective: {type: selm, beta: 0.05}, sampler: {settings: {max-tokens: 8}},
          composer: {type: weighted-sum, weights: {judge: 1, gold: 0}},
          optimizer: {learning-rate: 5e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}, evaluate-every: 0}
      - phases.rl.objective.alpha=0
  - name: selm
    recipe: ../testbeds/letter-values.yaml
    set: [*rl]
  - name: strong
    recipe: ../testbeds/letter-values.yaml
    set: [*rl, phases.rl.objective.alpha=0.1]
