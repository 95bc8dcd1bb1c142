about: >-
  Trains a process reward model without ground truth. Step labels are the majority votes of an LLM judge, read from an
  earlier phase's reward named votes.
paper: Stepwise Process-Aware Rewards for Reference-Free RL, arXiv:2512.03244
status: experimental
keys:
  type: labelled
  task:
    type: query
    columns: {prompt: prompt, completion: completion, label: label}
    sql: |-
      SELECT prompt, chat, completion, transform(step_rewards['votes'], vote -> vote > 0.5) AS label
      FROM rollouts
      WHERE size(step_rewards['votes']) > 0 AND completion RLIKE r'\S'
      ORDER BY prompt, chat, completion
