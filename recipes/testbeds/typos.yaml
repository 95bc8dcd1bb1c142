# GRPO corrects the typos that SFT taught. This is the base recipe for comparing sampling and selection methods. It stops
# early, so that a better method can end higher.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle train recipes/testbeds/typos.yaml
models: {policy: {path: typos-start/checkpoints/step-000080/policy, prompts: plain}}
task: {type: typos, prompt: "{word}="}
rewards: {correct: exact-match}
evaluators: {held-out: {type: pass-at-k, problems: 256, samples: 4, k: [1, 4], sampling: {max-tokens: 6}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  gradient-checkpointing: false, precision: float32}
phases:
  - type: grpo
    name: rl
    steps: 4
    problems: 32
    mini-batches: 1
    sampler: {settings: {max-tokens: 6}}
    optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}
    evaluate-every: 0
