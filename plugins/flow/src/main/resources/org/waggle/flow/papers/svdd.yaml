title: Derivative-Free Guidance in Continuous and Discrete Diffusion Models with Soft Value-Based Decoding
arxiv: "2408.08252"
purpose: diffusion
names: [svdd]
summary: Keeps one of several candidates at each denoising step, by the reward of its clean estimate.
deviations: Only the posterior-mean form on continuous models is implemented, without a learned value function.
command: ./waggle generate google/ddpm-cifar10-32 --sampler svdd --reward brightness --out images
outcome: >-
  Not measured: it has not been compared with best-of-N on a published model.
