# REDI (arXiv:2505.24850) on the task of uneven-sums.yaml. After SFT, it samples 8 completions per prompt and trains on
# pairs of a correct and an incorrect one.
#
#   ./waggle train recipes/uneven-sums-redi.yaml
#
# Expect held-out/pass@1 of about 0.75 after SFT and 0.80 after REDI. Most incorrect answers differ from the correct one
# in a single digit, so a higher learning rate lowers the likelihood of both.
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
  - {type: sample, steps: 10, problems: 1024, sampler: {settings: {max-tokens: 5}}}
  - type: redi
    name: pairs
    task:
      type: query
      sql: |-
        SELECT prompt, chat,
          min_by(completion, struct(group_id, sample)) FILTER (WHERE reward = 1) AS chosen,
          min_by(completion, struct(group_id, sample)) FILTER (WHERE reward = 0) AS rejected
        FROM rollouts
        WHERE completion RLIKE r'\S' AND stop_reason <> 'length'
        GROUP BY prompt, chat
        HAVING chosen IS NOT NULL AND rejected IS NOT NULL
      columns: {prompt: prompt, chosen: chosen, rejected: rejected}
    steps: 100
    optimizer: {learning-rate: 1e-5, beta2: 0.95, weight-decay: 1e-4, schedule: {shape: linear, warm-up: 10}}
    evaluate-every: 20
