title: >-
  ReNO: Enhancing One-step Text-to-Image Models through Reward-based Noise Optimization
arxiv: "2406.04312"
purpose: diffusion
names: [reno]
experimental: [reno]
summary: Optimizes the initial noise by gradient ascent on differentiable rewards.
deviations: It also accepts several denoising steps. The paper's human-preference reward models are not built in.
command: |-
  ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
  ./waggle compare recipes/arms/diffusion-samplers.yaml
outcome: >-
  On digits it slightly beats best-of-N at equal cost, and keeps them as legible.
results: plugins/flow/docs/results.md#samplers-on-digits
