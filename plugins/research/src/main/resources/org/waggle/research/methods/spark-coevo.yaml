about: >-
  Co-trains the policy as its own LLM judge (SPARK). The policy learns to judge its latest completions, labelled by
  their rewards. Alternate it with an RL phase in rounds.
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
      columns: {prompt: prompt, completion: completion, label: label}
      sql: |-
        WITH latest AS (
          SELECT *, /* verified */ reward >= 1 AS label FROM rollouts
          WHERE phase = (SELECT max_by(phase, step) FROM rollouts WHERE rewards['right'] IS NULL)
            AND completion RLIKE r'\S' AND NOT isnan(reward))
        SELECT prompt, chat, min_by(completion, sample) AS completion, label
        FROM latest
        GROUP BY group_id, prompt, chat, label
        ORDER BY prompt, chat, completion
