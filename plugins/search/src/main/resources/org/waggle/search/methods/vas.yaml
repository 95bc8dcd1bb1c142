about: >-
  Trains the value model of value-augmented sampling (VAS) on the preceding sample phase, whose rewards it scales to
  [0, 1]. Use the result in a reward of type value, with the sampler vas.
paper: Value Augmented Sampling, arXiv:2405.06639
status: experimental
keys:
  type: labelled
  objective: lambda-return
  task:
    type: query
    columns: {prompt: prompt, completion: completion, label: label}
    sql: |-
      WITH samples AS (
        SELECT * FROM rollouts
        WHERE phase = (SELECT max_by(phase, step) FROM rollouts) AND completion RLIKE r'\S' AND NOT isnan(reward)),
      bounds AS (SELECT min(reward) AS low, max(reward) AS high FROM samples)
      SELECT prompt, chat, completion, coalesce((reward - low) / nullif(high - low, 0), 0.5) AS label
      FROM samples CROSS JOIN bounds
      ORDER BY step, group_id, sample
