about: >-
  Trains the policy with RL to correct its latest incorrect completions (SPARK). Half of the prompts show the whole
  completion, and half its last line. Uses the recipe's rewards.
paper: Synergistic Policy And Reward Co-Evolving Framework, arXiv:2509.22624
status: experimental
keys:
  type: rl
  steps: 1
  task:
    type: query
    columns: {prompt: prompt, answer: answer}
    max-tokens: 4096
    sql: |-
      WITH failed AS (
        SELECT prompt, chat, answer, md5(group_id) < '8' AS is_whole, min_by(completion, sample) AS completion
        FROM rollouts
        WHERE phase = (SELECT max_by(phase, step) FROM rollouts WHERE rewards['right'] IS NULL)
          AND /* verified */ reward < 1 AND NOT isnan(reward)
          AND completion RLIKE r'\S' AND stop_reason <> 'length'
        GROUP BY group_id, prompt, chat, answer)
      SELECT concat(prompt, '\n\nThis earlier answer is incorrect:\n',
          if(is_whole, completion, regexp_extract(completion, r'(.*\S)\s*\z', 1)),
          '\n\nFind the mistake, then answer again.') AS prompt,
        chat, answer
      FROM failed
      ORDER BY prompt, chat, answer
