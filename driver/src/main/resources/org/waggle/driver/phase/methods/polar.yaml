about: Trains a judge without labels to tell whose reply it reads. Shown one reply of a policy, it should like another of the same better than one of another policy. A few labelled pairs then tune it, and the reward model gives it the reference answer to compare with.
paper: Pre-Trained Policy Discriminators are General Reward Models, arXiv:2507.05197
keys:
  type: pairs
  objective: bradley-terry
  optimizer: {learning-rate: auto 1.4e-5}
  task:
    type: query
    columns: {prompt: prompt, chosen: chosen, rejected: rejected}
    invalid: drop
    sql: |-
      WITH sampled AS (SELECT * FROM rollouts WHERE extra['label'] IS NULL)
      SELECT concat(a.prompt, a.completion, '\n', a.prompt) AS prompt, a.chat,
        b.completion AS chosen, c.completion AS rejected
      FROM sampled a
      JOIN sampled b ON b.run = a.run AND b.group_id = a.group_id AND b.sample = a.sample + 1
      JOIN sampled c ON c.prompt = a.prompt AND c.chat = a.chat AND c.sample = a.sample
        AND (c.run, c.node, c.policy_version) <> (a.run, a.node, a.policy_version)
      WHERE a.sample % 2 = 0
        AND a.completion <> b.completion AND a.completion <> c.completion AND b.completion <> c.completion
        AND abs(length(b.completion) - length(c.completion)) <= 0.2 * length(b.completion)
      ORDER BY prompt, chat, chosen, rejected
