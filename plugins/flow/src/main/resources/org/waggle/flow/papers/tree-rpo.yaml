title: >-
  Dynamic-TreeRPO: Breaking the Independent Trajectory Bottleneck with Structured Sampling
arxiv: "2509.23352"
purpose: diffusion
names: [tree-rpo]
summary: GRPO on a binary tree of noise, with regression towards the best path.
deviations: >-
  The paper's formulas for the noise, the clip range and the regression were not available; these are a reading of its
  description.
command: >-
  ./waggle train recipes/digits-flow-grpo.yaml --set 'phases.flow-grpo={type: tree-rpo, steps: 30, rewards: {ink:
  brightness}}'
outcome: >-
  Not measured: it has not been compared with Flow-GRPO or DDPO.
