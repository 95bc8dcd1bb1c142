# Partitions tell what is new, because Git keeps no modification times.
models: {policy: {path: /tmp/waggle-release/model}}
task: {path: /tmp/waggle-release/sums, format: jsonl}
rewards: {close: {type: numeric, partial-credit: true, reading: last}}
engine: {precision: float32}
scheduled: {type: series, new-data: {type: partition, name: day, leave-newest: false}, min-problems: 1}
phases:
  - {type: sft, steps: 3}
  - {type: grpo, steps: 2, problems: 12, sampler: {settings: {max-tokens: 3}}}
