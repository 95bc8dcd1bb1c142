about: Trains a judge with several heads on those labelled pairs alone that its heads disagree about. A phase of score shows it the pairs before, so only for these is a label worth asking for.
paper: Making RL with Preference-based Feedback Efficient via Randomization, arXiv:2310.14554
keys:
  type: pairs
  objective: {type: bradley-terry, heads: 8}
  optimizer: {learning-rate: auto 1e-5}
  task:
    type: query
    columns: {prompt: prompt, chosen: chosen, rejected: rejected}
    sql: |-
      SELECT * FROM rollout_pairs
      WHERE labelled AND disagreement > 0.5
      ORDER BY prompt, chat, chosen, rejected
