about: >-
  Exploring Expert Failures (EEF). SFT on what all earlier eef-explore phases found: the expert's successes, the
  policy's solutions with the expert turns that made them possible, and recoveries from the expert's errors. Other
  expert turns are masked.
paper: Exploring Expert Failures Improves LLM Agent Tuning, arXiv:2504.13145
status: experimental
keys:
  type: sft
  task:
    type: query
    columns: {messages: messages, tools: tools, chat_template_kwargs: chat_template_kwargs}
    invalid: drop
    sql: |-
      WITH states AS (
        SELECT min(extra['eef_expert']) AS expert,
          min_by(extra['eef_solution'], struct(length(extra['eef_solution']), extra['eef_solution']))
            FILTER (WHERE extra['eef_solution'] IS NOT NULL) AS solution,
          min_by(extra['eef_continuation'], struct(length(extra['eef_continuation']), extra['eef_continuation']))
            FILTER (WHERE extra['eef_continuation'] IS NOT NULL) AS continuation,
          count(extra['eef_recovery']) > 0 AS needs_recovery
        FROM rollouts
        WHERE extra['eef_state'] IS NOT NULL
        GROUP BY extra['eef_state']),
      lessons AS (
        SELECT DISTINCT explode(array(expert, solution, IF(needs_recovery, continuation, NULL))) AS lesson FROM states)
      SELECT json_tuple(lesson, 'messages', 'tools', 'chat_template_kwargs') AS (messages, tools, chat_template_kwargs)
      FROM (SELECT lesson FROM lessons WHERE lesson IS NOT NULL ORDER BY lesson)
