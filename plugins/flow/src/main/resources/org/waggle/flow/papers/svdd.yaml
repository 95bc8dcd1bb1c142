title: Derivative-Free Guidance in Continuous and Discrete Diffusion Models with Soft Value-Based Decoding
arxiv: "2408.08252"
purpose: diffusion
names: [svdd]
experimental: [svdd]
summary: Keeps one of several candidates at each denoising step, by the reward of its clean estimate.
deviations: Only the posterior-mean form on continuous models is implemented, without a learned value function.
command: |-
  ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
  ./waggle compare recipes/arms/diffusion-samplers.yaml
outcome: >-
  On digits it beats best-of-N and FK steering at equal denoiser calls, with more reward calls.
results: plugins/flow/docs/results.md#samplers-on-digits
