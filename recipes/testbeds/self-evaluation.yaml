# Two-digit sums. SFT stops early, then the policy learns to predict whether starting over would help. The evaluators
# compare adaptive sampling with fixed budgets; none of their samplers sees a reward.
#
#   ./waggle train recipes/testbeds/self-evaluation.yaml
models: {policy: {type: random-llama, alphabet: "0123456789+=?YN", hidden-size: 48, intermediate-size: 128, max-positions: 16}}
task: {type: addition, min-operand: 0, max-operand: 30, max-sum: 60, prompt: "{a}+{b}=", held-out: 256}
rewards: {correct: exact-match}
evaluators:
  plain: &evaluator {type: search, problems: 256, sampler: {type: plain, settings: &settings {max-tokens: 3}}}
  adaptive:
    <<: *evaluator
    sampler: &adaptive
      {type: adaptive-compute, n: 8, threshold: 0.85, anneal: false, question: &question {text: "?", restart: Y, keep: N}, settings: *settings}
  fixed-2: {<<: *evaluator, sampler: {<<: *adaptive, n: 2, threshold: 2}}
  fixed-8: {<<: *evaluator, sampler: {<<: *adaptive, threshold: 2}}
  majority-8: {<<: *evaluator, sampler: {type: majority-vote, n: 8, settings: *settings}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256, micro-batch-tokens: 8192,
    gradient-checkpointing: false, precision: float32}
phases:
  - {type: sft, name: warm-up, steps: 100, batch-size: 256, optimizer: {learning-rate: 6e-3}, evaluate-every: 0}
  - type: adaptive-compute
    steps: 60
    problems: 192
    sampler: {truncated: 0, question: *question, settings: *settings}
    optimizer: {learning-rate: 1e-3}
    evaluate-every: 0
