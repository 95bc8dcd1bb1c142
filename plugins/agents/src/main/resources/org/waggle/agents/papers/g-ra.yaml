title: Stabilizing Long-term Multi-turn Reinforcement Learning with Gated Rewards
arxiv: "2508.10548"
purpose: agents
names: [g-ra]
summary: Counts an episode's other rewards only if its outcome reward reaches a threshold.
deviations: The default threshold and the outcome levels are not the paper's.
command: |-
  ./waggle train recipes/maze.yaml --run maze-start --set phases.rl.steps=1
  ./waggle compare recipes/arms/g-ra.yaml
outcome: The gate prevents the reward hacking that a summed reward causes, but does not beat the outcome reward alone.
results: plugins/agents/docs/results.md#gated-rewards
