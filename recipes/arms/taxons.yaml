# Coverage of a maze with random, learned and hand-made behavior descriptors, at 20,000 episodes each.
#
#   ./waggle compare recipes/arms/taxons.yaml
name: taxons-arms
seeds: [1, 2, 3]
metric: search/cells
columns: []
arms:
  - name: random-encoder
    recipe: ../explore/point-maze.yaml
    set: [job.type=taxons, job.autoencoder.epochs=0]
  - name: taxons
    recipe: ../explore/point-maze.yaml
    set: [job.type=taxons]
  - name: novelty-search
    recipe: ../explore/point-maze.yaml
    set: [job.type=novelty-search]
  - name: serene
    recipe: ../explore/point-maze.yaml
    set: [job.type=serene]
  - name: stax
    recipe: ../explore/point-maze.yaml
    set: []
