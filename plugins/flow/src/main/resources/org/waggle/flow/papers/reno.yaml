title: >-
  ReNO: Enhancing One-step Text-to-Image Models through Reward-based Noise Optimization
arxiv: "2406.04312"
purpose: diffusion
names: [reno]
summary: Optimizes the initial noise by gradient ascent on differentiable rewards.
deviations: It also accepts several denoising steps. The paper's human-preference reward models are not built in.
command: >-
  ./waggle generate google/ddpm-cifar10-32 --sampler '{type: reno, steps: 4}' --reward brightness --out images
outcome: >-
  Not measured: it has not been compared with best-of-N on a published model.
