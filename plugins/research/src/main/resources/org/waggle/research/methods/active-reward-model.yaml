about: >-
  Active learning for a reward model ensemble. Trains only on the half of the labelled pairs on which its members
  disagree most. Requires an earlier score phase that scores the pairs with the ensemble.
paper: Making RL with Preference-based Feedback Efficient via Randomization, arXiv:2310.14554
status: experimental
keys:
  type: pairs
  objective: {type: bradley-terry, heads: 8}
  optimizer: {learning-rate: auto 1e-5}
  task:
    type: query
    columns: {prompt: prompt, chosen: chosen, rejected: rejected}
    sql: |-
      SELECT * FROM (
        SELECT *, percentile(disagreement, 0.5) OVER (PARTITION BY run, phase) AS threshold
        FROM rollout_pairs
        WHERE labelled)
      WHERE disagreement > threshold
      ORDER BY prompt, chat, chosen, rejected
