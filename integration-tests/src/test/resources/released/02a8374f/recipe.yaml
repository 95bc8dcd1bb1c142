# It states little, so that a run depends on the defaults of its release. SFT outlasts a warm-up of 10 updates, and the
# resumed steps of GRPO begin another pass over the rows. Even a random model gets unequal rewards with partial credit.
models: {policy: {path: /tmp/waggle-release/model}}
task: {path: /tmp/waggle-release/sums/day=1/rows.jsonl}
rewards: {close: {type: numeric, partial-credit: true, reading: last}}
engine: {precision: float32, shards: 2}
phases:
  - {type: sft, steps: 12}
  - {type: grpo, steps: 6, problems: 12, sampler: {settings: {max-tokens: 3}}}
