about: >-
  Uncertainty-enhanced preference optimization (UPO). Runs DPO on the policy's own completions, ranked by a reward model
  ensemble. Trains mostly on the pairs that the ensemble is certain of, smooths labels by uncertainty, and mixes in the
  labelled pairs of any earlier score phase.
paper: Self-Evolutionary Large Language Models through Uncertainty-Enhanced Preference Optimization, arXiv:2409.11212
status: experimental
keys:
  type: pairs
  objective: {type: dpo, nll-coefficient: 0.1}
  optimizer: {learning-rate: auto 5e-6 at 4096, usual-updates: 0}
  task:
    type: query
    columns: {prompt: prompt, chosen: chosen, rejected: rejected, chosen_probability: chosen_probability}
    invalid: drop
    sql: |-
      WITH pairs AS (
        SELECT *, phase = (SELECT max_by(phase, step) FROM rollouts) AS is_new,
          pmod(xxhash64(prompt, chat, chosen, rejected, (SELECT max(step) FROM rollouts)), 100) AS draw
        FROM rollout_pairs
        WHERE 'length' NOT IN (chosen_stop_reason, rejected_stop_reason)),
      agreed AS (SELECT * FROM pairs WHERE is_new AND depth <= 2 AND margin > 0 AND agreement > 0.5),
      cuts AS (SELECT median(bald) AS certain, percentile(margin, 0.7) AS wide FROM agreed)
      SELECT prompt, chat, chosen, rejected, 1 - bald / (2 * ln(2)) AS chosen_probability
      FROM agreed CROSS JOIN cuts
      WHERE bald <= certain OR margin > wide OR draw < 20
      UNION ALL
      SELECT prompt, chat, chosen, rejected, 1
      FROM pairs CROSS JOIN cuts
      WHERE labelled AND NOT is_new AND draw < 40 AND certain IS NOT NULL
      ORDER BY prompt, chat, chosen, rejected
