title: >-
  HiCoGen: Hierarchical Compositional Text-to-Image Generation in Diffusion Models via Reinforcement Learning
arxiv: "2511.19965"
purpose: diffusion
names: [hicogen, image-judge]
summary: Flow-GRPO with decaying noise, and a reward with global, subject and relation levels.
deviations: >-
  The chain of synthesis, which needs a model conditioned on images, is not implemented. Without it, the subject reward
  has no DINO term. The dataset lists each prompt's subjects and relations. Steps are weighted by their noise.
command: |-
  ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
  ./waggle compare recipes/arms/flow-grpo.yaml
outcome: >-
  On digits, decaying noise matches Flow-GRPO, but learns more slowly with the paper's equal step weights.
  A small judge notices a third of the errors in drawn scenes. Training on its rewards is not measured.
results: plugins/flow/docs/results.md#policy-gradient-methods
