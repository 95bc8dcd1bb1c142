about: >-
  DPO that teaches the policy to reason only where it must (EconProver). The preceding sample phase needs the sampler
  econ-prover with two shown prefixes, the direct mode's first. A reward of at least 1 counts as solved.
paper: EconProver, arXiv:2509.12603
status: experimental
keys:
  type: pairs
  task:
    type: query
    columns: {prompt: prompt, chosen: chosen, rejected: rejected}
    sql: |-
      WITH modes AS (
        SELECT prompt, chat, extra['prefix'] AS mode, max(reward) >= 1 AS solved, avg(reward) AS mean,
          max_by(completion, (reward, -length(completion), completion)) AS best
        FROM rollouts
        WHERE phase = (SELECT max_by(phase, step) FROM rollouts) AND stop_reason <> 'length' AND NOT isnan(reward)
        GROUP BY prompt, chat, mode)
      SELECT prompt, chat,
        IF(direct.mean >= reasoned.mean, direct.best, reasoned.best) AS chosen,
        IF(direct.mean >= reasoned.mean, reasoned.best, direct.best) AS rejected
      FROM modes direct JOIN modes reasoned USING (prompt, chat)
      WHERE direct.mode = '0' AND reasoned.mode = '1' AND (direct.solved OR reasoned.solved)
      ORDER BY prompt, chat
