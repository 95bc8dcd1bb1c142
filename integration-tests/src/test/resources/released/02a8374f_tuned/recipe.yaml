# As recipe.yaml, with three trials of GRPO that share one run of SFT.
models: {policy: {path: /tmp/waggle-release/model}}
task: {path: /tmp/waggle-release/sums/day=1/rows.jsonl}
rewards: {close: {type: numeric, partial-credit: true, reading: last}}
engine: {precision: float32, shards: 2}
tuning: {type: halving, trials: [{learning-rate: [1e-3, 3e-3, 1e-2]}]}
phases:
  - {type: sft, steps: 12}
  - {type: grpo, steps: 6, problems: 12, sampler: {settings: {max-tokens: 3}}}
