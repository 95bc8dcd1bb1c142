title: >-
  ToolRL: Reward is All Tool Learning Needs
arxiv: "2504.13958"
purpose: agents
names: [tool-rl, tool-calls]
experimental: [tool-calls]
summary: GRPO with partial credit for the format, names and values of tool calls.
deviations: The reward is rescaled to [0, 1], and the schedule of the format's weight is not the paper's.
command: ./waggle compare recipes/arms/tool-rl.yaml
outcome: >-
  With one call per request, partial credit does not beat a binary reward.
results: plugins/testbeds/docs/results.md#toolrl
