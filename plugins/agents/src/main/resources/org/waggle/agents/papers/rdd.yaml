title: Exploration by Random Distribution Distillation
arxiv: "2505.11044"
purpose: agents
names: [rdd]
summary: An exploration bonus that estimates the inverse visit count of an observation.
deviations: Both networks read hashed character n-grams and have one hidden layer, and one critic values both rewards.
command: ./waggle compare recipes/arms/rdd.yaml
outcome: >-
  The bonus falls as the inverse visit count. At the default weight it lowers coverage of the maze, as RND does; the
  cause is not established.
results: results/agents.md#rdd
