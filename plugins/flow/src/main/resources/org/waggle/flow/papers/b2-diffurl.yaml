title: >-
  Towards Better Alignment: Training Diffusion Models with Reinforcement Learning Against Sparse Rewards
arxiv: "2503.11240"
purpose: diffusion
names: [b2-diffurl]
summary: Trains the best and worst branch of a shared prefix, on an interval that grows backwards.
deviations: Steps are weighted by their noise.
command: |-
  ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
  ./waggle compare recipes/arms/b2-diffurl.yaml
outcome: >-
  With a sparse reward it gains a little less than DDPO and keeps more digits legible, at equal diversity.
results: plugins/flow/docs/results.md#sparse-rewards
