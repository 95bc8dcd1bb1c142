# PR-LSVI (arXiv:2310.14554): GRPO against a weak reward model that learns from an oracle, here the gold reward. The
# metric is the gold reward, and oracle/queries counts the comparisons that the oracle has made.
#
#   frozen      no queries
#   always      one query for every prompt
#   gated       a query only where posterior samples disagree
#
#   ./waggle compare recipes/arms/pr-lsvi.yaml
name: pr-lsvi-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [oracle/queries]
arms:
  - name: frozen
    recipe: ../testbeds/letter-values.yaml
    set: [&weak phases.judge.steps=8, &last phases.rl.evaluate-every=0]
  - name: always
    recipe: ../testbeds/letter-values.yaml
    set:
      - *weak
      - *last
      - &learning "phases.rl.rewards={judge: {type: pr-lsvi, model: {type: model, model: judge}, oracle: gold-values},
          gold: gold-values}"
      - phases.rl.rewards.judge.threshold=0
  - name: gated
    recipe: ../testbeds/letter-values.yaml
    set: [*weak, *last, *learning]
