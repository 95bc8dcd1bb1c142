# SPCT on preference pairs whose chosen completion has the one quality that matters for the prompt's topic. The judge
# must discover these principles from the labels. held-out/pass@1 is the accuracy of one sampled critique. The last
# phase compares greedy decoding, 8 votes, and the 4 of them that a meta reward model prefers.
#
#   ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
#   ./waggle train recipes/testbeds/principles.yaml
models:
  judge: &start {path: principles-start/checkpoints/step-000700/judge, prompts: plain}
  meta: *start
task:
  type: judgements
  judge: &judge {type: judge, model: judge, question: "?", prompt: "{prompt}{completion}{question}", compares: true,
    verdict: &grade {type: grade, from: 0, to: 1}, sampling: {temperature: 1, max-tokens: 12}, precision: float32}
  task: &pairs
    type: table
    held-out: 0.2
    max-tokens: 16
    sql: |-
      WITH drawn AS (
        SELECT concat(chr(75 + id % 8), 10 + id % 89, '=') AS prompt, int(id % 8 * 3 % 4) AS k,
          crc32(md5('pair' || id)) AS bits
        FROM range(8000))
      SELECT prompt, array_join(transform(sequence(0, 3), i -> chr(97 + i - 32 * getbit(bits, i))), '') AS chosen,
        array_join(transform(sequence(0, 3), i -> chr(97 + i - 32 * getbit(bits, 4 + i))), '') AS rejected
      FROM drawn
      WHERE getbit(bits, k) > getbit(bits, 4 + k)
rewards: {right: {type: verdict, form: *grade}}
evaluators: {held-out: {type: pass-at-k, problems: 256, samples: 2, sampling: {max-tokens: 12}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - &critiques {type: score, steps: 1, name: critiques, model: judge, task: *pairs, problems: 512, failed-rewards: drop,
      rewards: {own: {type: critiques, judge: *judge, skip-easy: true}}}
  - {type: judge-sft, model: judge, steps: 60, batch-size: 32, evaluate-every: 0,
      optimizer: &rate {learning-rate: 2e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}}
  - {type: spct, model: judge, task: recipe, steps: 32, problems: 32, sampler: {settings: {max-tokens: 12}},
      optimizer: *rate, evaluate-every: 0}
  - {<<: *critiques, name: recent}
  - {type: meta-reward-model, model: meta, steps: 100, batch-size: 32, optimizer: *rate}
  - <<: *critiques
    name: test
    problems: 256
    rewards:
      greedy: *judge
      votes: &votes {<<: *judge, votes: 8}
      meta-votes: {type: meta-votes, judge: *votes, meta: {type: model, model: meta, precision: float32}}
