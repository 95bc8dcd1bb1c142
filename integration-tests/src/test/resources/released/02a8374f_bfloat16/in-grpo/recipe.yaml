name: recipe
seed: 1
models:
  policy:
    type: pretrained
    path: /tmp/waggle-release/model
    prompts: plain
    adapter: none
task:
  type: dataset
  path: /tmp/waggle-release/sums/day=1/rows.jsonl
  format: jsonl
  columns:
    answer: answer
    prompt: prompt
  extract: {}
  held-out:
    type: share
    share: 0.05
  max-tokens: 1024
  too-long: drop
  invalid: refuse
rewards:
  close:
    type: numeric
    tolerance: 0
    partial-credit: true
    reading: last
    unfinished-reasoning: zero
evaluators:
  held-out:
    type: greedy
    problems: 100
    channel: close
    threshold: 1
    max-tokens: 3
    stop: []
validation:
  loss: datasets
  before-training: auto
  inherit-limits: true
engine:
  lanes: 1
  threads-per-lane: 2
  rollout-lanes: 1
  threads-per-rollout-lane: 2
  shards: 2
  gradient-transport: float32
  slots: 64
  micro-batch-tokens: 1024
  gradient-checkpointing: auto
  head-chunk-tokens: 1024
  precision: bfloat16
  decoding-weights: auto
  component-timeout-seconds: 30
  placement: auto
  state-replicas: auto
checkpoints:
  every: 50
  keep-last: 1
  best: held-out/mean-score
  keep-rollouts: 0
nodes: {}
exchange: none
scheduled: none
phases:
  - type: sft
    name: sft
    model: policy
    steps: 12
    batch-size: 32
    objective: cross-entropy
    optimizer:
      learning-rate: 0.00045
      beta1: 0.9
      beta2: 0.999
      epsilon: 1e-8
      weight-decay: 0
      clip-norm: 1
      schedule:
        shape: linear
        warm-up: up to 10
        final-fraction: 0
    evaluate-every: 20
  - type: rl
    name: grpo
    model: policy
    steps: 6
    problems: 12
    allocator:
      type: fixed
      group-size: 8
    sampler:
      type: plain
      settings:
        temperature: 1
        top-k: 0
        top-p: 1
        min-p: 0
        min-tokens: 0
        max-tokens: 3
        stop: []
    composer:
      type: weighted-sum
      weights:
        close: 1
    failed-rewards: stop
    advantage:
      type: group-mean
      divide-by-std: sample
      epsilon: 0.0001
    selector: drop-zero-variance
    epochs: 1
    mini-batches: 1
    objective:
      type: clipped-ratio
      aggregation: token-mean
      clip-low: 0.2
      clip-high: 0.2
      kl-coefficient: 0
    reference: none
    correction: none
    optimizer:
      learning-rate: 0.000034
      beta1: 0.9
      beta2: 0.999
      epsilon: 1e-8
      weight-decay: 0
      clip-norm: 1
      schedule:
        shape: constant
        warm-up: 0
        final-fraction: 0
    evaluate-every: 20
