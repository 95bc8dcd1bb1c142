about: >-
  Scores the completions of the first sample phase again, so that the current judge rates the past completions of
  temporal-self-rewarding. Set steps times problems to their number.
paper: Temporal Self-Rewarding Language Models, arXiv:2508.06026
status: experimental
keys:
  type: rl
  problems: 256
  completions: given
  advantage: none
  selector: none
  evaluate-every: 0
  task:
    type: query
    columns: {prompt: prompt, completion: completion, answer: answer}
    max-tokens: 4096
    sql: |-
      SELECT DISTINCT prompt, chat, completion, answer
      FROM rollouts
      WHERE phase = (SELECT min_by(phase, step) FROM rollouts) AND completion RLIKE r'\S' AND stop_reason <> 'length'
      ORDER BY prompt, chat, completion, answer
