title: The Surprising Effectiveness of Negative Reinforcement in LLM Reasoning
arxiv: "2506.01347"
purpose: policy-optimization
names: [w-reinforce]
summary: Weights incorrect completions more than correct ones, to preserve pass@k.
deviations: >-
  Completions of weight 0 still count in the loss's average, so a step does not grow as the other kind becomes rare.
command: |-
  ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
  ./waggle compare recipes/arms/w-reinforce.yaml
outcome: >-
  Incorrect completions alone suffice to learn, but no variant beats GRPO's pass@k on prompts with one correct answer.
results: plugins/research/docs/results.md#w-reinforce
