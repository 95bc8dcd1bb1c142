# BARFI learns to ignore a heuristic reward that keeps the agent from its goal.
#
#   ./waggle train recipes/explore/grid-world.yaml
job:
  type: barfi
  environment: {type: grid-world, heuristic: misleading}
  steps: 100
  buffer: 160
  entropy: 0.02
  reward-learning-rate: 0.02
