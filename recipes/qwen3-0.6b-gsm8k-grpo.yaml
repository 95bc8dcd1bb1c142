# This recipe has never been run, only validated.
# GRPO for Qwen3-0.6B on GSM8K, rewarding the correct final number.
# Sized for 8 GPUs with at least 24 GB each.
#
#   ./waggle check recipes/qwen3-0.6b-gsm8k-grpo.yaml --set models.policy.path=MODEL \
#       --set task.path=GSM8K/main/train-*.parquet --set task.held-out.path=GSM8K/main/test-*.parquet
#   ./waggle train recipes/qwen3-0.6b-gsm8k-grpo.yaml --master … with the same settings
#
# MODEL and GSM8K are downloads of Qwen3-0.6B and openai/gsm8k on a path that all executors can read. check works on any
# machine, and reports that running on a single one needs 90 GiB.
models:
  policy:
    path: Qwen3-0.6B
    prompts:
      system: "Reason step by step, and put your final answer within \\boxed{}."
      variables: {enable_thinking: "false"}
task:
  path: gsm8k/main/train-*.parquet
  extract: {answer: "#### (.+)"}
  held-out: {type: files, path: gsm8k/main/test-*.parquet}
  max-tokens: 512
rewards: {correct: math}
evaluators: {test: {type: pass-at-k, problems: 1319, sampling: {temperature: 0}}}
engine: {lanes: 8, threads-per-lane: 4, rollout-lanes: 8, threads-per-rollout-lane: 4, shards: 8,
  micro-batch-tokens: 8192}
checkpoints: {every: 20, keep-last: 2}
phases:
  - type: grpo
    steps: 230
    problems: 128
    mini-batches: 2
    objective: {clip-high: 0.28}
    optimizer: {learning-rate: 1e-6, beta2: 0.95, weight-decay: 0.01, schedule: {warm-up: 10, final-fraction: 1}}
