# Raw reward model scores versus PAR (arXiv:2502.18770), in PPO without a KL penalty. The reference completion is a
# typical demonstration. The metric is the gold reward, on which the last arm trains to show the headroom.
#
#   ./waggle compare recipes/arms/par.yaml
name: par-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [reward/gold, reward/judge, entropy]
arms:
  - name: raw
    recipe: ../testbeds/letter-values.yaml
    set:
      - &rl >-
        phases.rl={type: ppo, name: rl, model: policy, steps: 40, problems: 64, epochs: 2,
          objective: {policy: {kl-coefficient: 0}},
          rewards: {judge: {type: model, model: judge}, gold: gold-values,
            reference: {type: of-reference, reward: {type: model, model: judge}}},
          composer: {type: weighted-sum, weights: {judge: 1, gold: 0, reference: 0}},
          sampler: {settings: {max-tokens: 8}},
          optimizer: {learning-rate: 5e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}, evaluate-every: 20}
  - name: par
    recipe: ../testbeds/letter-values.yaml
    set:
      - *rl
      - >-
        phases.rl.composer={type: par, channel: judge, references: [reference],
          composer: {type: weighted-sum, weights: {judge: 1, gold: 0, reference: 0}}}
  - name: gold
    recipe: ../testbeds/letter-values.yaml
    set: [*rl, "phases.rl.composer.weights={judge: 0, gold: 1, reference: 0}"]
