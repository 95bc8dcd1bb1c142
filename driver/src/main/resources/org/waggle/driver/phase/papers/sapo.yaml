title: >-
  Sharing is Caring: Efficient LM Post-Training with Collective RL Experience Sharing
arxiv: "2509.08721"
purpose: swarms
names: [share, meet]
summary: Policies train side by side and share their rollouts as text (SAPO).
deviations: >-
  External groups are scored lazily, and keep the EOS token that the released code drops. A node with nothing to train
  on skips the update.
command: |-
  ./waggle train recipes/arithmetic-grpo.yaml --run swarm-start --set phases.warm-up.steps=200 --set phases.grpo.steps=1
  ./waggle compare recipes/arms/swarm.yaml
outcome: >-
  Copies of one policy reach the same accuracy with fewer samples each, but not a higher one. Sharing hurts specialists.
results: results/swarm.md#identical-policies
