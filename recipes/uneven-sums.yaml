# Addition of two numbers from 10 to 899 with a sum of at most 999. SFT stops when the policy solves most problems
# reliably and a few almost never; GRPO follows. Little is left to gain, so it shows which methods
# degrade a policy; testbeds/typos.yaml shows which learn faster.
#
#   ./waggle train recipes/uneven-sums.yaml
#
# Expect held-out/pass@1 of about 0.8 after SFT.
models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 32}}
task: {type: addition, min-operand: 10, max-operand: 899, max-sum: 999, prompt: "{a}+{b}=", held-out: 1024}
rewards: {correct: exact-match}
evaluators: {held-out: {type: pass-at-k, problems: 1024, samples: 4, sampling: {max-tokens: 5}}}
engine:
  lanes: 2
  threads-per-lane: 1
  rollout-lanes: 2
  threads-per-rollout-lane: 1
  shards: 2
  slots: 256
  micro-batch-tokens: 8192
  gradient-checkpointing: false
  head-chunk-tokens: 8192
  precision: float32
checkpoints: {keep-last: 2}
phases:
  - type: sft
    name: warm-up
    steps: 300
    batch-size: 512
    optimizer: {learning-rate: 4e-3, beta2: 0.95, weight-decay: 0.01, schedule: {shape: constant, final-fraction: 1}}
    evaluate-every: 100
  - type: grpo
    name: rl
    steps: 20
    problems: 256
    sampler: {settings: {max-tokens: 5}}
    mini-batches: 4
    optimizer: {beta2: 0.95, weight-decay: 0.01, schedule: {shape: linear, warm-up: 5}}
    evaluate-every: 5
