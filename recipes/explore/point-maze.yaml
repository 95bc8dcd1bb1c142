# STAX explores a maze from images and maximizes its sparse rewards, in 20,000 episodes.
#
#   ./waggle train recipes/explore/point-maze.yaml
job:
  type: stax
  environment: point-maze
  steps: 20
