title: >-
  Dynamic-TreeRPO: Breaking the Independent Trajectory Bottleneck with Structured Sampling
arxiv: "2509.23352"
purpose: diffusion
names: [tree-rpo]
summary: GRPO on a binary tree of noise, with regression towards the best path.
deviations: >-
  The paper's formulas for the noise, the clip range and the regression were not available; these are a reading of its
  description.
command: |-
  ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
  ./waggle compare recipes/arms/flow-grpo.yaml
outcome: >-
  On digits it gains less than Flow-GRPO at equal denoiser calls, with more diverse images.
results: plugins/flow/docs/results.md#policy-gradient-methods
