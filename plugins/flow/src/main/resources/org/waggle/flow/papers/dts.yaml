title: >-
  Diffusion Tree Sampling: Scalable inference-time alignment of diffusion models
arxiv: "2506.20701"
purpose: diffusion
names: [dts]
experimental: [dts]
summary: Grows a tree of denoising paths with soft values, and samples or searches it.
deviations: >-
  Only continuous diffusion and flow models are supported, not text diffusion. The UCT constant is in standard
  deviations of the rewards.
command: |-
  ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
  ./waggle compare recipes/arms/diffusion-samplers.yaml
outcome: >-
  On digits, its search slightly beats best-of-N at a small budget. Its sampling is tested only on an exact density.
results: plugins/flow/docs/results.md#samplers-on-digits
