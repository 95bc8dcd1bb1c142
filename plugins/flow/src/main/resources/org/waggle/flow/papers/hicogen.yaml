title: >-
  HiCoGen: Hierarchical Compositional Text-to-Image Generation in Diffusion Models via Reinforcement Learning
arxiv: "2511.19965"
purpose: diffusion
names: [hicogen]
summary: Flow-GRPO with decaying noise, and a reward with global, subject and relation levels.
deviations: >-
  The chain of synthesis, which needs a model conditioned on images, is not implemented. You provide the reward channels
  of each level.
command: >-
  ./waggle train recipes/digits-flow-grpo.yaml --set 'phases.flow-grpo={type: hicogen, steps: 30, rewards: {ink:
  brightness}}'
outcome: >-
  Not measured: it has not been compared with Flow-GRPO or DDPO.
