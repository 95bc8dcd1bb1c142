# A policy that solves sums and verifies answers by recomputing them. SFT covers half of the sums and includes incorrect
# answers to the rest; GRPO follows.
#
#   ./waggle train recipes/testbeds/self-judge.yaml
#
#   ./waggle evaluate runs/self-judge --max-tokens 12 --reward verdict \
#       --task "{type: judgements, beginnings: 0, task: {type: running-sums, held-out: 0},
#       judge: {type: judge, model: policy, question: '?', prompt: '{prompt}{completion}{question}'}}"
models: {policy: {type: random-llama, layers: 3, alphabet: "\n0123456789+=?yesno", max-positions: 48}}
task: {type: running-sums}
rewards: {correct: numeric}
evaluators: {held-out: {type: pass-at-k, problems: 256, samples: 4, sampling: {max-tokens: 12}}}
engine: {lanes: 2, threads-per-lane: 1, rollout-lanes: 2, threads-per-rollout-lane: 1, shards: 2, slots: 256,
  micro-batch-tokens: 8192, gradient-checkpointing: false, head-chunk-tokens: 8192, precision: float32}
phases:
  # Two completions per prompt; the first is correct.
  - {type: score, steps: 1, name: given, problems: 16384}
  - type: sft
    name: warm-up
    steps: 900
    batch-size: 256
    task:
      type: query
      sql: |-
        SELECT prompt, chat, completion
        FROM rollouts
        WHERE sample = 0 AND md5(problem_id) < '8' OR md5(completion || prompt) < '1'
        UNION ALL
        SELECT reply.prompt || reply.completion || '?', reply.chat, own.completion || if(reply.reward = 1, '\nyes', '\nno')
        FROM rollouts reply JOIN rollouts own USING (group_id)
        WHERE own.sample = 0 AND md5(own.problem_id) < '8'
        ORDER BY prompt, chat, completion
    optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: cosine, warm-up: 10}}
    evaluate-every: 0
  - {type: grpo, name: rl, steps: 60, problems: 64, sampler: {settings: {max-tokens: 12}},
      optimizer: {learning-rate: 5e-4, beta2: 0.95, moments: kept, schedule: {shape: constant, final-fraction: 1}},
      evaluate-every: 20}
