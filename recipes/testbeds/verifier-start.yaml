# The verifier of verified-steps.yaml. The task is to copy three letters, one per step. For each step, the verifier
# writes the letter that it expects, the given one, and a label. It learns from data in which a fifth of the expected
# letters is wrong, so its errors vary between samples. For the letter f, three fifths are: that error is systematic.
#
#   ./waggle train recipes/testbeds/verifier-start.yaml --run verifier-start
models:
  verifier: {type: random-llama, alphabet: "\n +-123:=?Sabcdefinoprsty", max-positions: 128, hidden-size: 48,
    intermediate-size: 96}
task:
  type: table
  held-out: 0.02
  sql: |-
    WITH drawn AS (
      SELECT transform(array(1, 2, 3), i -> struct(i, crc32(md5(id || ' ' || i)) AS bits)) AS steps FROM range(12000)),
    solved AS (
      SELECT transform(steps, s -> struct(s.i AS i, chr(97 + s.bits % 6) AS letter,
        chr(97 + (s.bits + if(s.bits DIV 6 % 3 = 0, s.bits DIV 18, 0)) % 6) AS given,
        chr(97 + (s.bits + int(s.bits DIV 108 % 5 < if(s.bits % 6 = 5, 3, 1))) % 6) AS expected)) AS steps
      FROM drawn)
    SELECT concat(array_join(steps.letter, ''), '=',
        array_join(transform(steps, s -> concat('Step ', s.i, ': ', s.given)), '\n'), '?') AS prompt,
      concat(array_join(transform(steps, s -> concat(s.expected, s.given,
          format_string(if(s.expected = s.given, '+\nStep %d: correct\n', '-\nStep %d: incorrect\n'), s.i))), ''),
        if(steps.expected = steps.given, 'yes', 'no')) AS completion
    FROM solved
engine: {lanes: 1, threads-per-lane: 1, shards: 1, micro-batch-tokens: 4096, gradient-checkpointing: false,
  precision: float32}
phases:
  - {type: sft, steps: 800, batch-size: 16, evaluate-every: 0,
      optimizer: {learning-rate: 5e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 20}}}
