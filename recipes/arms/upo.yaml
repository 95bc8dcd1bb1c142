# Pair selection in UPO (arXiv:2409.11212), with an ensemble of four reward models. All arms make 24 updates with the
# same loss, on pairs of the 2 best and 2 worst of the same 6 completions per prompt. The metric is the gold reward.
#
#   all       all pairs
#   margin    the half with the largest margin
#   upo       mostly the more certain half, with smoothed labels
#
#   ./waggle compare recipes/arms/upo.yaml
name: upo-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [rewards/accuracies]
arms:
  - name: all
    recipe: ../testbeds/letter-values-ensemble.yaml
    set:
      - |-
        phases.upo.task.sql=SELECT *, 1 AS chosen_probability FROM rollout_pairs
        WHERE 'length' NOT IN (chosen_stop_reason, rejected_stop_reason) AND depth <= 2 AND margin > 0
  - name: margin
    recipe: ../testbeds/letter-values-ensemble.yaml
    set:
      - |-
        phases.upo.task.sql=SELECT * FROM (
          SELECT *, 1 AS chosen_probability, percentile(margin, 0.5) OVER (PARTITION BY phase) AS threshold
          FROM rollout_pairs
          WHERE 'length' NOT IN (chosen_stop_reason, rejected_stop_reason) AND depth <= 2 AND margin > 0)
        WHERE margin >= threshold
  - name: upo
    recipe: ../testbeds/letter-values-ensemble.yaml
    set: []
