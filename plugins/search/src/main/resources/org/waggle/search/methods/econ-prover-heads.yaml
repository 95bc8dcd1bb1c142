about: >-
  GRPO that specializes each prefix of the sampler econ-prover, for diverse parallel samples (EconProver). Half of a
  prefix's prompts are of one difficulty, as the preceding sample phase measures it, and half are of any.
paper: EconProver, arXiv:2509.12603
status: experimental
keys:
  type: rl
  sampler: {type: econ-prover, column: difficulty}
  task:
    type: query
    columns: {prompt: prompt, answer: answer, difficulty: difficulty}
    sql: |-
      WITH problems AS (
        SELECT prompt, chat, answer, avg(reward) AS reward
        FROM rollouts
        WHERE phase = (SELECT max_by(phase, step) FROM rollouts) AND NOT isnan(reward)
        GROUP BY prompt, chat, answer),
      ranked AS (
        SELECT *, (row_number() OVER (ORDER BY reward DESC, prompt, chat, answer) - 1) / count(*) OVER () AS own
        FROM problems)
      SELECT prompt, chat, answer, explode(array(own, pmod(hash(prompt, chat), 1000) / 1000)) AS difficulty
      FROM ranked
      ORDER BY prompt, chat, answer, difficulty
