name: arms
seeds: [1]
metric: held-out/pass@1
columns: []
arms:
  - {name: pairs, recipe: sums.yaml, set: []}
  - {name: triples, recipe: sums.yaml, set: [phases.grpo.allocator=3]}
