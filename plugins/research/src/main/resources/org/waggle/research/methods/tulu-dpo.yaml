about: >-
  Length-normalized DPO on on-policy and off-policy pairs, as in TÜLU 3. Pools each prompt's completions from all
  earlier sample and score phases, of any model. The best is chosen, and an arbitrary worse one is rejected.
paper: TÜLU 3, arXiv:2411.15124
purpose: preference-optimization
status: experimental
keys:
  type: pairs
  objective: {type: dpo, beta: 5, length-normalized: true}
  optimizer: {learning-rate: auto 5e-7 at 4096, usual-updates: 0}
  task:
    type: query
    columns: {prompt: prompt, chosen: chosen, rejected: rejected}
    sql: |-
      WITH pool AS (
        SELECT prompt, chat, completion, reward, xxhash64(group_id, sample, completion) AS lot,
          max(reward) OVER (PARTITION BY prompt, chat) AS best
        FROM rollouts
        WHERE completion RLIKE r'\S' AND stop_reason <> 'length' AND NOT isnan(reward))
      SELECT prompt, chat,
        min_by(completion, lot) FILTER (WHERE reward = best) AS chosen,
        min_by(completion, lot) FILTER (WHERE reward < best) AS rejected
      FROM pool
      GROUP BY prompt, chat
      HAVING chosen <> rejected
      ORDER BY prompt, chat
