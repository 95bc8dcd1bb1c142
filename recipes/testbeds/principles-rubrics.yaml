# OpenRubrics on the task of principles.yaml, with 256 pairs of which 15% are mislabelled. The judge derives a rubric
# from each pair, and learns to write it from the prompt alone. The last phase logs its accuracy on new, clean pairs.
#
#   ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
#   ./waggle train recipes/testbeds/principles-rubrics.yaml
models: {judge: {path: principles-start/checkpoints/step-000700/judge, prompts: plain}}
task:
  type: table
  held-out: 0
  max-tokens: 16
  sql: |-
    WITH drawn AS (
      SELECT id, concat(chr(75 + id % 8), 10 + id % 89, '=') AS prompt, int(id % 8 * 3 % 4) AS k,
        crc32(md5('noisy' || id)) AS bits
      FROM range(1024))
    SELECT prompt, array_join(transform(sequence(0, 3), i -> chr(97 + i - 32 * getbit(bits, i))), '') AS chosen,
      array_join(transform(sequence(0, 3), i -> chr(97 + i - 32 * getbit(bits, 4 + i))), '') AS rejected
    FROM drawn
    WHERE getbit(bits, k) - getbit(bits, 4 + k) = if(bits DIV 256 % 100 < 15, -1, 1)
evaluators: {}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
phases:
  - type: score
    steps: 1
    name: rubrics
    problems: 256
    failed-rewards: drop
    rewards:
      rubrics:
        type: open-rubrics
        prompt: "{prompt}{chosen}>{rejected}:"
        judge: &judge {type: judge, model: judge, question: ":", compares: true, criteria: true,
          criteria-prompt: "{prompt}", prompt: "{criteria}={completion}{question}",
          verdict: {type: grade, from: 0, to: 1}, sampling: {temperature: 1, max-tokens: 12}, precision: float32}
  - {type: judge-sft, name: learn, steps: 200, batch-size: 32,
      optimizer: {learning-rate: 2e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}}
  - type: score
    steps: 1
    name: test
    problems: 256
    failed-rewards: drop
    rewards: {judge: *judge}
    task:
      type: table
      held-out: 0
      max-tokens: 16
      sql: |-
        WITH drawn AS (
          SELECT concat(chr(75 + id % 8), 10 + id % 89, '=') AS prompt, int(id % 8 * 3 % 4) AS k,
            crc32(md5('test' || id)) AS bits
          FROM range(1200))
        SELECT prompt, array_join(transform(sequence(0, 3), i -> chr(97 + i - 32 * getbit(bits, i))), '') AS chosen,
          array_join(transform(sequence(0, 3), i -> chr(97 + i - 32 * getbit(bits, 4 + i))), '') AS rejected
        FROM drawn
        WHERE getbit(bits, k) > getbit(bits, 4 + k)
