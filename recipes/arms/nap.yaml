# NAP against its two halves and random search. The trained arms have equal episodes and updates.
#
#   ./waggle compare recipes/arms/nap.yaml
name: nap-arms
seeds: [1, 2, 3]
metric: target/log-regret
columns: [eval/target/best-value]
arms:
  - name: expected-improvement
    recipe: ../explore/hills.yaml
    set: [job.acquisition=expected-improvement]
  - name: rl-only
    recipe: ../explore/hills.yaml
    set: [job.training.supervised-weight=0]
  - name: nap
    recipe: ../explore/hills.yaml
    set: []
  - name: random
    recipe: ../explore/hills.yaml
    set: [job.acquisition=random, job.steps=1]
