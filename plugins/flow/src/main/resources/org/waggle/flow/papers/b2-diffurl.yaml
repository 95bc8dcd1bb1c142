title: >-
  Towards Better Alignment: Training Diffusion Models with Reinforcement Learning Against Sparse Rewards
arxiv: "2503.11240"
purpose: diffusion
names: [b2-diffurl]
summary: Trains the best and worst branch of a shared prefix, on an interval that grows backwards.
deviations: None known.
command: >-
  ./waggle train recipes/digits-flow-grpo.yaml --set 'phases.flow-grpo={type: b2-diffurl, steps: 30, rewards: {ink:
  brightness}}'
outcome: >-
  Not measured: it has not been compared with Flow-GRPO or DDPO.
