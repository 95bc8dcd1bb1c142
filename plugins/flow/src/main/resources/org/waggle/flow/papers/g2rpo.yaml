title: >-
  G²RPO: Granular GRPO for Precise Reward in Flow Models
arxiv: "2510.01982"
purpose: diffusion
names: [g2rpo]
summary: Perturbs one step of a deterministic path, and scores it at several step sizes.
deviations: All perturbed steps share one update.
command: >-
  ./waggle train recipes/digits-flow-grpo.yaml --set 'phases.flow-grpo={type: g2rpo, steps: 30, rewards: {ink:
  brightness}}'
outcome: >-
  Not measured: it has not been compared with Flow-GRPO or DDPO.
