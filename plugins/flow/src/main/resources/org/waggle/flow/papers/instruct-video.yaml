title: >-
  InstructVideo: Instructing Video Diffusion Models with Human Feedback
arxiv: "2312.12490"
purpose: diffusion
names: [instruct-video, frames]
summary: Fine-tunes on a differentiable reward by editing real clips, and scores sampled frames.
deviations: A video is gray frames in the channels of an image model.
command: >-
  ./waggle train recipes/digits-flow-grpo.yaml --set 'phases.flow-grpo={type: instruct-video, steps: 30, rewards: {ink:
  {type: frames, reward: brightness}}}'
outcome: >-
  Not measured: no published video model is supported.
