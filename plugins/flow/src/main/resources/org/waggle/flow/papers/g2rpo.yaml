title: >-
  G²RPO: Granular GRPO for Precise Reward in Flow Models
arxiv: "2510.01982"
purpose: diffusion
names: [g2rpo]
summary: Perturbs one step of a deterministic path, and scores it at several step sizes.
deviations: All perturbed steps share one update.
command: |-
  ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
  ./waggle compare recipes/arms/flow-grpo.yaml
outcome: >-
  On digits it gains less than Flow-GRPO at equal denoiser calls, while training only one step of each image.
results: plugins/flow/docs/results.md#policy-gradient-methods
