title: >-
  Diffusion Tree Sampling: Scalable inference-time alignment of diffusion models
arxiv: "2506.20701"
purpose: diffusion
names: [dts]
summary: Grows a tree of denoising paths with soft values, and samples or searches it.
deviations: Only continuous diffusion and flow models are supported, not text diffusion.
command: ./waggle generate google/ddpm-cifar10-32 --sampler dts --reward brightness --out images
outcome: >-
  Not measured: it has not been compared with best-of-N on a published model.
