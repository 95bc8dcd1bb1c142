# No full run of this recipe is on record, only a shortened one.
# DPO with LoRA for SmolLM2 on synthetic pairs: a correct sum is chosen over one with a wrong digit. The base model is
# the reference model.
#
#   ./waggle train recipes/smollm2-dpo.yaml --set models.policy.path=DIR
#   ./waggle export runs/smollm2-dpo --out models/smollm2-dpo
#
# Expect rewards/accuracies to rise from 0.5 towards 1 and loss to fall from ln 2, within minutes on 2 cores.
models: {policy: {path: SmolLM2-135M-Instruct, prompts: plain, adapter: {type: lora, rank: 8, alpha: 16}}}
task: {type: addition, prompt: "What is {a} + {b}? The answer is "}
rewards: {correct: exact-match}
evaluators: {held-out: {type: pass-at-k, problems: 20, samples: 4, sampling: {max-tokens: 4}}}
engine:
  lanes: 2
  threads-per-lane: 1
  rollout-lanes: 2
  threads-per-rollout-lane: 1
  shards: 2
  slots: 32
  micro-batch-tokens: 1024
  gradient-checkpointing: false
  head-chunk-tokens: 256
  precision: float32
  component-timeout-seconds: 10
checkpoints: {every: 20, best: ""}
phases:
  - type: dpo
    steps: 20
    optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {warm-up: 2}}
    evaluate-every: 10
