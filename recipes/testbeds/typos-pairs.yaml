# REDI (arXiv:2505.24850) on the task of typos.yaml: samples 8 completions per prompt once, and trains on pairs of a
# correct and an incorrect one.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle train recipes/testbeds/typos-pairs.yaml
models: {policy: {path: typos-start/checkpoints/step-000080/policy, prompts: plain}}
task: {type: typos, prompt: "{word}="}
rewards: {correct: exact-match}
evaluators: {held-out: {type: pass-at-k, problems: 256, samples: 4, k: [1, 4], sampling: {max-tokens: 6}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  gradient-checkpointing: false, precision: float32}
phases:
  - {type: sample, problems: 256, sampler: {settings: {max-tokens: 6}}}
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
    steps: 8
    optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}
    evaluate-every: 0
