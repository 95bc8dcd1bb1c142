# NAP learns to find the top of a hill with 6 evaluations, among 48 points in the unit square.
#
#   ./waggle train recipes/explore/hills.yaml
job:
  type: nap
  function: hills
  dimensions: 2
  source-tasks: 1000
  target-tasks: 200
  candidates: 48
  budget: 6
  regret: true
  steps: 60
  model: {width: 32, heads: 2, buckets: 16}
  training: {episodes: 48, learning-rate: 0.003}
