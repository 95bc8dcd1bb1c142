title: Online Intrinsic Rewards for Decision Making Agents from Large Language Model Feedback
arxiv: "2410.23022"
purpose: agents
names: [oni]
summary: Distills an LLM's labels of observations into intrinsic rewards during PPO.
deviations: >-
  Labels arrive after a fixed delay, the classifier is an MLP over character n-grams, PPO is synchronous, and there is
  no ranking variant.
command: ./waggle compare recipes/arms/oni.yaml
outcome: >-
  Inconclusive: no arm learns much in so few steps, and a pattern stands in for the LLM.
results: plugins/agents/docs/results.md#oni
