title: Exploring Expert Failures Improves LLM Agent Tuning
arxiv: "2504.13145"
purpose: agents
names: [eef, eef-explore]
summary: Restarts the policy from states of failed expert episodes, and trains on the parts that help.
deviations: >-
  Each round continues from the previous one instead of the base model. The two selection rules are one reading of the
  paper's description.
command: |-
  ./waggle train recipes/maze.yaml --run maze-start --set phases.rl.steps=1
  ./waggle compare recipes/arms/eef.yaml
outcome: It beats cloning all expert episodes, but not rejection sampling, in one round.
results: plugins/agents/docs/results.md#eef
