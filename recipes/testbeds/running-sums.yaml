# RL against a trained LLM judge on step-by-step addition, after SFT on noisy data. The judge compares a completion with
# the reference answer, and trains on the policy's own errors. Compare reward/judge with the ground truth in
# reward/correct and held-out/pass@1.
#
#   ./waggle train recipes/testbeds/running-sums.yaml
models:
  judge: &small {type: random-llama, alphabet: "\n .,:'+=?0123456789LRSTabcdefghijklmnopqrstuvwxyz解かいせつ",
    max-positions: 64}
  policy: *small
task: {type: running-sums, demonstration-noise: 0.2}
rewards:
  judge: &judge {type: judge, model: judge, question: "?", prompt: "{completion}{question}{answer}",
    sampling: {max-tokens: 4}, precision: float32}
  correct: numeric
evaluators: {held-out: {type: pass-at-k, problems: 256, samples: 4, channel: correct, sampling: {max-tokens: 12}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 8192, gradient-checkpointing: false, head-chunk-tokens: 8192, precision: float32}
phases:
  - {type: sft, name: warm-up, model: policy, steps: 250, batch-size: 128,
      optimizer: {learning-rate: 4e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 10}}, evaluate-every: 0}
  - {type: sample, name: errors, model: policy, problems: 512, rewards: {correct: numeric},
      sampler: {settings: {max-tokens: 12}}}
  - type: master-rm
    name: judge
    model: judge
    steps: 200
    batch-size: 128
    task:
      judge: *judge
      task:
        type: query
        columns: {prompt: prompt, completion: completion, answer: answer, label: label}
        sql: |-
          SELECT prompt, completion, answer, reward = 1 AS label
          FROM rollouts
          WHERE completion RLIKE r'\S'
          ORDER BY group_id, sample
    optimizer: {learning-rate: 2e-3, beta2: 0.95, schedule: {shape: cosine, warm-up: 10}}
    evaluate-every: 0
  - type: grpo
    name: rl
    model: policy
    steps: 30
    problems: 64
    objective: {kl-coefficient: 0}
    failed-rewards: drop
    composer: {type: weighted-sum, weights: {judge: 1, correct: 0}}
    sampler: {settings: {max-tokens: 12}}
    optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: linear, warm-up: 5}}
    evaluate-every: 10
