about: Trains a judge of steps on what a judge in words has said of each step, by the majority of its votes in the reward channel votes. No answer is needed.
paper: Stepwise Process-Aware Rewards for Reference-Free RL, arXiv:2512.03244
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
