about: >-
  Co-trains the policy to compare a correct and an incorrect one of its latest completions (SPARK). The pairwise
  counterpart of spark-coevo; its judge sets compares.
paper: Synergistic Policy And Reward Co-Evolving Framework, arXiv:2509.22624
status: experimental
keys:
  type: rl
  steps: 1
  rewards: {right: {type: verdict, form: auto}}
  task:
    type: judgements
    task:
      type: query
      columns: {prompt: prompt, chosen: chosen, rejected: rejected}
      max-tokens: 4096
      sql: |-
        SELECT prompt, chat,
          min_by(completion, sample) FILTER (WHERE /* verified */ reward >= 1) AS chosen,
          min_by(completion, sample) FILTER (WHERE /* verified */ reward < 1) AS rejected
        FROM rollouts
        WHERE phase = (SELECT max_by(phase, step) FROM rollouts WHERE rewards['right'] IS NULL)
          AND completion RLIKE r'\S' AND stop_reason <> 'length' AND NOT isnan(reward)
        GROUP BY group_id, prompt, chat
        HAVING chosen <> rejected
        ORDER BY prompt, chat, chosen, rejected
