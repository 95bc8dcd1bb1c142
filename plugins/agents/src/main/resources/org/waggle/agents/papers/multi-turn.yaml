title: A Practitioner's Guide to Multi-turn Agentic Reinforcement Learning
arxiv: "2510.01132"
purpose: agents
names: [multi-turn, score-increments]
summary: PPO over the policy's tokens of an episode, with a reward for each turn.
deviations: >-
  The KL penalty is in the loss instead of the reward, the critic is a value head on the policy with a baseline per turn,
  and the environment decides what a turn without an end token does.
command: |-
  ./waggle train recipes/maze.yaml --run maze-start --set phases.rl.steps=1
  ./waggle compare recipes/arms/multi-turn.yaml
outcome: >-
  PPO learns the maze faster than RLOO. Dense rewards neither help nor hurt: the sparse one is
  already informative there.
results: plugins/agents/docs/results.md#turn-rewards
