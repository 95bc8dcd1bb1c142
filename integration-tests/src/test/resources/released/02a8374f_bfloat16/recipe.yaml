# As recipe.yaml, in bfloat16.
models: {policy: {path: /tmp/waggle-release/model}}
task: {path: /tmp/waggle-release/sums/day=1/rows.jsonl}
rewards: {close: {type: numeric, partial-credit: true, reading: last}}
engine: {precision: bfloat16, shards: 2}
phases:
  - {type: sft, steps: 12}
  - {type: grpo, steps: 6, problems: 12, sampler: {settings: {max-tokens: 3}}}
