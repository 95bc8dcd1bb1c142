# The LLM judge from which the comparisons on principles.yaml start. A completion such as aBcD has the qualities in
# upper case. A principle names the one that matters, and depends on the prompt's topic. SFT teaches four formats:
#
#   critique    K42= Reply 1: aBcD Reply 2: AbcD?    ->  the principle b, the evidence Bb, and the grades 1, 0
#   reasoning   the same, ending in !                ->  <think>bBb</think><answer>1, 0</answer>
#   contrast    K42=aBcD>AbcD:                       ->  b, which only the chosen completion has
#   rubric      b= Reply 1: aBcD Reply 2: AbcD:      ->  Bb, and the grades 1, 0
#
# Topics S to Z have fixed principles. Topics K to R, which the comparisons use, have random ones here.
#
#   ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
models:
  judge: {type: random-llama, alphabet: "\n !,/0123456789:<=>?ABCDKLMNOPQRSTUVWXYZabcdehiklnprstwy", max-positions: 96,
    hidden-size: 48, intermediate-size: 96}
task:
  type: table
  held-out: 0.01
  sql: |-
    WITH drawn AS (
      SELECT id % 8 AS format, id DIV 8 % 16 AS topic, 10 + id % 89 AS number, crc32(md5(string(id))) AS bits
      FROM range(30000)),
    pairs AS (
      SELECT format, concat(chr(75 + topic), number, '=') AS problem, int(if(topic < 8, bits DIV 256, topic) % 4) AS k,
        array_join(transform(sequence(0, 3), i -> chr(97 + i - 32 * getbit(bits, i))), '') AS a,
        array_join(transform(sequence(0, 3), i -> chr(97 + i - 32 * getbit(bits, 4 + i))), '') AS b, bits
      FROM drawn),
    judged AS (
      SELECT *, concat('Reply 1:\n', a, '\n\nReply 2:\n', b) AS replies, chr(97 + k) AS principle,
        substr(a, k + 1, 1) || substr(b, k + 1, 1) AS evidence,
        concat(getbit(bits, k), ', ', getbit(bits, 4 + k)) AS grades
      FROM pairs)
    SELECT concat(problem, replies, '?') AS prompt, concat(principle, evidence, '\n', grades) AS completion
    FROM judged WHERE format < 3
    UNION ALL SELECT concat(problem, replies, '!'),
      concat('<think>', principle, evidence, '</think><answer>', grades, '</answer>') FROM judged WHERE format = 3
    UNION ALL SELECT concat(problem, a, '>', b, ':'), principle FROM judged WHERE format > 3 AND grades = '1, 0'
    UNION ALL SELECT concat(principle, '=', replies, ':'), concat(evidence, '\n', grades) FROM judged WHERE format > 5
engine: {lanes: 1, threads-per-lane: 1, shards: 1, micro-batch-tokens: 4096, gradient-checkpointing: false,
  precision: float32}
phases:
  - {type: sft, steps: 700, batch-size: 32, evaluate-every: 0,
      optimizer: {learning-rate: 5e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 20}}}
