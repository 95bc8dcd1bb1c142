# Active learning (arXiv:2310.14554). An ensemble of four reward models selects half of 1,024 new pairs, on which one
# member trains for 24 more steps. The metric is that member's accuracy against the gold reward.
#
#   random      a random half
#   disputed    the half with the highest expected information gain (bald)
#
#   ./waggle compare recipes/arms/active-reward-model.yaml
name: active-reward-model-arms
seeds: [1, 2, 3]
metric: held-out/accuracy
columns: [rewards/accuracies]
arms:
  - name: random
    recipe: ../testbeds/letter-values-ensemble.yaml
    set:
      - &select >-
        phases.sample={type: score, steps: 1, name: pool, model: policy, problems: 1024, sampler: {settings: {max-tokens: 8}},
          rewards: {ensemble: {type: ensemble, members:
            [{type: model, model: a}, {type: model, model: b}, {type: model, model: c}, {type: model, model: d}]}}}
      - &train >-
        phases.upo={type: rounds, times: 1, phases: [
          {type: active-reward-model, name: active, model: a, objective: {heads: 1}, steps: 24, batch-size: 64,
            optimizer: {learning-rate: 1e-2, beta2: 0.95, moments: fresh, schedule: {warm-up: 4}}, evaluate-every: 0},
          {type: sample, name: last, model: policy, problems: 8, sampler: {settings: {max-tokens: 8}}}]}
      - phases.active-1.task.sql=SELECT * FROM rollout_pairs ORDER BY md5(concat(prompt, group_id)) LIMIT 512
  - name: disputed
    recipe: ../testbeds/letter-values-ensemble.yaml
    set: [*select, *train]
