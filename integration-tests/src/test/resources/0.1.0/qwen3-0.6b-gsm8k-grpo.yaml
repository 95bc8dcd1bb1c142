# GRPO on grade-school mathematics: Qwen3-0.6B on GSM8K, rewarded for the right number at the end.
# For a cluster of 8 GPUs of 24 GB or more; written and checked, never run by us.
#
#   ./waggle check recipes/qwen3-0.6b-gsm8k-grpo.yaml --set models.policy.path=MODEL \
#       --set task.path=GSM8K/main/train-*.parquet --set task.held-out.path=GSM8K/main/test-*.parquet
#   (check reads all of it on any machine, and says at the end that one without 90 GiB can't run it alone)
#   ./waggle train recipes/qwen3-0.6b-gsm8k-grpo.yaml --master … with the same settings
#
# MODEL is Qwen3-0.6B and GSM8K is openai/gsm8k, as they are published, on a path that every executor sees.
name: qwen3-0.6b-gsm8k-grpo
seed: 1

models:
  policy:
    type: pretrained
    path: Qwen3-0.6B
    prompts:
      type: chat
      system: "Reason step by step, and put your final answer within \\boxed{}."
      variables:
        enable_thinking: "false"
    adapter: none

# A row has question and answer, and the answer ends in #### and the number. The longest question has some 300 tokens.
task:
  type: dataset
  path: gsm8k/main/train-*.parquet
  format: parquet
  columns:
    prompt: question
    answer: answer
  extract:
    answer: "#### (.+)"
  held-out:
    type: files
    path: gsm8k/main/test-*.parquet
  max-tokens: 512
  too-long: drop
  invalid: refuse

rewards:
  correct: math

evaluators:
  test:
    type: pass-at-k
    problems: 1319
    samples: 1
    k: [1]
    channel: correct
    threshold: 1
    sampling:
      temperature: 0
      top-k: 0
      top-p: 1
      min-p: 0
      min-tokens: 0
      max-tokens: 512
      stop: []

# One lane a GPU. What check says of memory, by which the sizes were chosen (596 million parameters, bfloat16):
#
#   heap, over all executors   master weights and moments 6.7 GiB, weights to gather 1.1 GiB: with two copies and two versions while
#                              they are updated 31 GiB, so 4 GiB for each of 8 executors; the gradient 2.2 GiB
#   a GPU that generates       weights 1.1 GiB, key-value cache at most 7.2 GiB (64 slots of 1,024 tokens, half as much again while it grows)
#   a GPU in the gradient      weights 1.1 GiB, sum of gradients 2.2 GiB, activations with checkpointing 1.8 GiB (8,192 tokens), the
#                              head's logits 0.3 GiB (1,024 tokens): 5.4 GiB in all
engine:
  lanes: 8
  threads-per-lane: 4
  rollout-lanes: 8
  threads-per-rollout-lane: 4
  shards: 8
  gradient-transport: float32
  slots: 64
  micro-batch-tokens: 8192
  gradient-checkpointing: true
  head-chunk-tokens: 1024
  precision: bfloat16
  component-timeout-seconds: 30
  placement: auto

checkpoints:
  every: 20
  keep-last: 2
  best: test/pass@1
  keep-rollouts: 0

scheduled: none

# 128 problems × 8 completions a step, two updates each: 230 steps are four epochs.
phases:
  - type: rl
    name: grpo
    model: policy
    steps: 230
    problems: 128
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
        max-tokens: 512
        stop: []
    composer:
      type: weighted-sum
      weights:
        correct: 1
    failed-rewards: stop
    advantage:
      type: group-mean
      divide-by-std: sample
      epsilon: 1e-4
    selector: drop-zero-variance
    epochs: 1
    mini-batches: 2
    objective:
      type: clipped-ratio
      aggregation: token-mean
      clip-low: 0.2
      clip-high: 0.28
      kl-coefficient: 0
    reference: none
    correction: none
    optimizer:
      learning-rate: 1e-6
      beta1: 0.9
      beta2: 0.95
      epsilon: 1e-8
      weight-decay: 0.01
      clip-norm: 1
      schedule:
        shape: constant
        warm-up: 10
        final-fraction: 1
    evaluate-every: 20
