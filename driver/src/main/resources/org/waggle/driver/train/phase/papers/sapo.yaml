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
  ./waggle train recipes/arithmetic-grpo.yaml --run swarm-rare-start --set task.demonstration-noise=0.97 --set phases.warm-up.steps=180 --set phases.grpo.steps=1
  ./waggle compare recipes/arms/swarm-rare.yaml
outcome: >-
  With rare rewards, the paper's measure more than doubles, mostly through the selection of external groups. Held-out
  accuracy gains slightly, with fewer samples. Sharing hurts specialists.
results: docs/results/swarm.md#rare-rewards
