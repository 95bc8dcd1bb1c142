# BARFI against the plain sum of the rewards, with a misleading and a helpful heuristic, at 1,600 episodes each.
#
#   ./waggle compare recipes/arms/barfi.yaml
name: barfi-arms
seeds: [1, 2, 3]
metric: policy/return
columns: [reward/mean, auxiliary-weight]
arms:
  - name: misleading-sum
    recipe: ../explore/grid-world.yaml
    set: [job.reward=sum]
  - name: misleading-barfi
    recipe: ../explore/grid-world.yaml
    set: []
  - name: misleading-no-hessian
    recipe: ../explore/grid-world.yaml
    set: [job.neumann-terms=0]
  - name: true-reward
    recipe: ../explore/grid-world.yaml
    set: [job.reward=primary]
  - name: helpful-sum
    recipe: ../explore/grid-world.yaml
    set: [job.reward=sum, job.environment.heuristic=helpful]
  - name: helpful-barfi
    recipe: ../explore/grid-world.yaml
    set: [job.environment.heuristic=helpful]
