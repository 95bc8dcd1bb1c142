engine:
  precision: bfloat16
  shards: 2
models:
  policy:
    path: /tmp/waggle-release/model
name: "recipe"
phases:
  - name: "sft"
    steps: 12
    type: sft
  - name: "grpo"
    problems: 12
    sampler:
      settings:
        max-tokens: 3
    steps: 6
    type: grpo
rewards:
  close:
    partial-credit: true
    reading: last
    type: numeric
task:
  path: /tmp/waggle-release/sums/day=1/rows.jsonl
