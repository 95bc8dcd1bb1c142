about: DPO on the policy's own replies, which a judge with several heads makes pairs of. Of each problem it takes the two best and the two worst, keeps pairs whose order most heads agree with, and of these the half that they are surest of; what doubt is left softens the label.
paper: Self-Evolutionary Large Language Models through Uncertainty-Enhanced Preference Optimization, arXiv:2409.11212
keys:
  type: pairs
  optimizer: {learning-rate: auto 5e-6}
  task:
    type: query
    columns: {prompt: prompt, chosen: chosen, rejected: rejected, chosen_probability: chosen_probability}
    invalid: drop
    sql: |-
      WITH agreed AS (
        SELECT * FROM rollout_pairs
        WHERE phase = (SELECT max_by(phase, step) FROM rollouts)
          AND 'length' NOT IN (chosen_stop_reason, rejected_stop_reason)
          AND depth <= 2 AND margin > 0 AND agreement > 0.5)
      SELECT prompt, chat, chosen, rejected, 1 - bald / (2 * ln(2)) AS chosen_probability
      FROM agreed
      WHERE bald <= (SELECT median(bald) FROM agreed)
      ORDER BY prompt, chat, chosen, rejected
