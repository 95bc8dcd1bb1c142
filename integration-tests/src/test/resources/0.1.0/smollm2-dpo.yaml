# Preferences without a file: SmolLM2 learns to prefer the sum of two small numbers to a number that differs in one
# digit. DPO on a low-rank adapter, with the model itself as reference.
#
#   ./waggle train recipes/smollm2-dpo.yaml --set models.policy.path=DIR
#   ./waggle export runs/smollm2-dpo --out models/smollm2-dpo
#
# Expect rewards/accuracies to rise from a half towards 1 and loss to fall from log 2, within minutes on 2 cores.
name: smollm2-dpo
seed: 1

models:
  policy:
    type: pretrained
    path: SmolLM2-135M-Instruct
    prompts: plain
    adapter:
      type: lora
      rank: 8
      alpha: 16
      targets: [q_proj, k_proj, v_proj, o_proj, gate_proj, up_proj, down_proj]

task:
  type: addition
  min-operand: 0
  max-operand: 9
  max-sum: 18
  prompt: "What is {a} + {b}? The answer is "
  held-out: 20
  demonstration-noise: 0

rewards:
  correct: exact-match

evaluators:
  held-out:
    type: pass-at-k
    problems: 20
    samples: 4
    k: [1]
    channel: correct
    threshold: 1
    sampling:
      temperature: 1
      top-k: 0
      top-p: 1
      min-p: 0
      min-tokens: 0
      max-tokens: 4
      stop: []

engine:
  lanes: 2
  threads-per-lane: 1
  rollout-lanes: 2
  threads-per-rollout-lane: 1
  shards: 2
  gradient-transport: float32
  slots: 32
  micro-batch-tokens: 1024
  gradient-checkpointing: false
  head-chunk-tokens: 256
  precision: float32
  component-timeout-seconds: 10
  placement: auto

checkpoints:
  every: 20
  keep-last: 1
  best: ""
  keep-rollouts: 0

scheduled: none

phases:
  - type: pairs
    name: dpo
    model: policy
    steps: 20
    batch-size: 32
    objective:
      type: dpo
      beta: 0.1
    reference: base
    optimizer:
      learning-rate: 5e-4
      beta1: 0.9
      beta2: 0.95
      epsilon: 1e-8
      weight-decay: 0
      clip-norm: 1
      schedule:
        shape: linear
        warm-up: 2
        final-fraction: 0
    evaluate-every: 10
