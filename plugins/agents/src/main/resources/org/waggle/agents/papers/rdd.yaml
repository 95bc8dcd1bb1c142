title: Exploration by Random Distribution Distillation
arxiv: "2505.11044"
purpose: agents
names: [rdd]
summary: An exploration bonus that estimates the inverse visit count of an observation.
deviations: >-
  Both networks read hashed character n-grams and have one hidden layer, and one critic values both rewards. The
  intrinsic returns that normalize the bonus restart with each episode, unlike RND's.
command: |-
  ./waggle train recipes/maze.yaml --run maze-start --set phases.rl.steps=1
  ./waggle compare recipes/arms/rdd.yaml
outcome: >-
  The bonus falls as the inverse visit count. At the default weight, it does not raise coverage of the maze, and it
  lowers success, as RND does.
results: plugins/agents/docs/results.md#rdd
