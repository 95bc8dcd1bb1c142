# The best return in a maze with sparse rewards, with and without emitters, at 20,000 episodes each.
#
#   ./waggle compare recipes/arms/serene.yaml
name: serene-arms
seeds: [1, 2, 3]
metric: search/best-return
columns: []
arms:
  - name: novelty-search
    recipe: ../explore/point-maze.yaml
    set: [job.type=novelty-search]
  - name: serene
    recipe: ../explore/point-maze.yaml
    set: [job.type=serene]
  - name: taxons
    recipe: ../explore/point-maze.yaml
    set: [job.type=taxons]
  - name: stax
    recipe: ../explore/point-maze.yaml
    set: []
