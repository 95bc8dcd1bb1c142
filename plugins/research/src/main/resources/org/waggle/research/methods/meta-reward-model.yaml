about: >-
  Trains a reward model to predict whether an LLM judge's critique is correct (SPCT). Reads the critiques of the latest
  phase with a critiques reward. Use the result in a reward of type meta-votes.
paper: Inference-Time Scaling for Generalist Reward Modeling, arXiv:2504.02495
status: experimental
keys:
  type: labelled
  task:
    type: query
    columns: {prompt: prompt, completion: completion, label: label}
    max-tokens: 4096
    # The chat is that of judge-sft.
    sql: |-
      SELECT critique.prompt, critique.completion, critique.correct AS label,
        {{judge-chat.sql}}
      FROM rollouts
      LATERAL VIEW inline(from_json(extra['critiques'],
        'array<struct<prompt: string, completion: string, correct: boolean, hinted: boolean, images: boolean>>')) critique
      WHERE NOT critique.hinted
        AND phase = (SELECT max_by(phase, step) FROM rollouts WHERE extra['critiques'] IS NOT NULL)
      ORDER BY critique.prompt, critique.completion, chat
