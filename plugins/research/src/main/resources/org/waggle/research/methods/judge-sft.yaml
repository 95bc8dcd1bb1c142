about: >-
  SFT of an LLM judge on generated critiques and rubrics. Reads those that a critiques, open-rubrics or process-judge
  reward kept in the latest phase with such a reward.
paper: Inference-Time Scaling for Generalist Reward Modeling, arXiv:2504.02495; OpenRubrics, arXiv:2510.07743
status: experimental
keys:
  type: sft
  optimizer: {learning-rate: auto 5e-6 at 4096}
  task:
    type: query
    columns: {prompt: prompt, completion: completion}
    max-tokens: 4096
    # It trains on the critiques, whatever became of the replies that they judge.
    whole-only: false
    # A judge gets one message: the images of the judged conversation, if it sees them, and then its prompt.
    sql: |-
      SELECT critique.prompt, critique.completion,
        {{judge-chat.sql}}
      FROM rollouts
      LATERAL VIEW inline(from_json(extra['critiques'],
        'array<struct<prompt: string, completion: string, kept: boolean, images: boolean>>')) critique
      WHERE critique.kept
        AND phase = (SELECT max_by(phase, step) FROM rollouts WHERE extra['critiques'] IS NOT NULL)
      ORDER BY critique.prompt, critique.completion, chat
