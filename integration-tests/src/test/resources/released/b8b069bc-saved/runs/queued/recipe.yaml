name: queued
seed: 1
models:
  policy:
    type: pretrained
    path: /tmp/waggle-saved/chat-model
    prompts:
      type: chat
      system: ""
      variables: {}
      tool-format: template
    adapter:
      type: lora
      rank: 2
      alpha: 32
      targets:
        - down_proj
        - gate_proj
        - k_proj
        - o_proj
        - q_proj
        - up_proj
        - v_proj
task:
  type: dataset
  path: /tmp/waggle-saved/rows.jsonl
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
rewards: {}
evaluators: {}
validation:
  loss: datasets
  before-training: auto
  inherit-limits: true
engine:
  lanes: 1
  threads-per-lane: 2
  rollout-lanes: 1
  threads-per-rollout-lane: 2
  shards: 1
  gradient-transport: float32
  slots: 64
  micro-batch-tokens: 1024
  gradient-checkpointing: auto
  head-chunk-tokens: 1024
  precision: float32
  decoding-weights: auto
  component-timeout-seconds: 30
  placement: auto
  state-replicas: auto
checkpoints:
  every: 50
  keep-last: 1
  best: ""
  keep-rollouts: 0
nodes: {}
exchange: none
scheduled: none
phases:
  - type: sft
    name: sft
    model: policy
    steps: 2
    batch-size: 4
    objective: cross-entropy
    optimizer:
      learning-rate: 0.1
      beta1: 0.9
      beta2: 0.999
      epsilon: 1e-8
      weight-decay: 0
      clip-norm: 1
      schedule:
        shape: linear
        warm-up: 10
        final-fraction: 0
    evaluate-every: 20
