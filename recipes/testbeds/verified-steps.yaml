# RL without ground truth (SPARK). A noisy verifier votes 16 times on each step of the policy's completions, a process
# reward model trains on the majority, and GRPO trains against it. The reward named correct is only logged.
#
#   ./waggle train recipes/testbeds/verifier-start.yaml --run verifier-start
#   ./waggle train recipes/testbeds/verified-steps.yaml
models:
  verifier: &start {path: verifier-start/checkpoints/step-000800/verifier, prompts: plain}
  prm: *start
  policy: {type: random-llama, alphabet: " =abcdef", max-positions: 16, hidden-size: 48, intermediate-size: 96}
task:
  type: table
  held-out: 0.25
  sql: |-
    SELECT concat(a, b, c, '=') AS prompt, concat_ws(' ', a, b, c) AS answer
    FROM explode(split('abcdef', '')) AS first(a), explode(split('abcdef', '')) AS second(b),
      explode(split('abcdef', '')) AS third(c)
rewards: {correct: exact-match}
evaluators: {held-out: {type: pass-at-k, problems: 40, samples: 16, channel: correct, sampling: &short {max-tokens: 6}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - type: sft
    name: warm-up
    model: policy
    steps: 200
    batch-size: 64
    task:
      type: table
      held-out: 0
      sql: |-
        WITH drawn AS (SELECT transform(array(1, 2, 3), i -> crc32(md5(i || ' ' || id))) AS bits FROM range(6000))
        SELECT array_join(transform(bits, x -> chr(97 + x % 6)), '') || '=' AS prompt,
          array_join(transform(bits, x -> chr(97 + (x + if(x DIV 6 % 3 = 0, x DIV 18, 0)) % 6)), ' ') AS completion
        FROM drawn
    optimizer: {learning-rate: 5e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 5}}
    evaluate-every: 0
  - type: sample
    name: votes
    model: policy
    problems: 128
    allocator: 2
    failed-rewards: drop
    sampler: {settings: *short}
    rewards:
      correct: exact-match
      votes:
        type: process-judge
        judge: &judge {type: judge, model: verifier, question: "?", prompt: "{prompt}{completion}{question}",
          shows-answer: false, separator: " ", votes: 16,
          sampling: {temperature: 1, max-tokens: 76}, precision: float32}
  - {type: judge-sft, model: prm, steps: 24, batch-size: 16, evaluate-every: 0,
      optimizer: {learning-rate: 1e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}}
  - type: grpo
    name: rl
    model: policy
    steps: 16
    problems: 16
    objective: {kl-coefficient: 0}
    failed-rewards: drop
    sampler: {settings: *short}
    rewards: {correct: exact-match, process: {type: process-judge, judge: {<<: *judge, model: prm, votes: 1}}}
    composer: {type: weighted-sum, weights: {process: 1, correct: 0}}
    optimizer: {learning-rate: 2e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 2}}
    evaluate-every: 0
