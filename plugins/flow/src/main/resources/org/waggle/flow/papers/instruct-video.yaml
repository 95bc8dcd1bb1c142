title: >-
  InstructVideo: Instructing Video Diffusion Models with Human Feedback
arxiv: "2312.12490"
purpose: diffusion
names: [instruct-video, frames]
experimental: [frames]
summary: Fine-tunes on a differentiable reward by editing real clips, and scores sampled frames.
deviations: A video is gray frames in the channels of an image model.
command: >-
  ./waggle compare recipes/arms/instruct-video.yaml
outcome: >-
  On moving digits, editing gains as much as the whole chain with fewer denoiser calls.
results: plugins/flow/docs/results.md#instructvideo
