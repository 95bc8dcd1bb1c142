title: >-
  RAFT: Reward rAnked FineTuning for Generative Foundation Model Alignment
arxiv: "2304.06767"
purpose: sample-selection
names: [raft]
summary: Fine-tunes on the best of several samples for each prompt.
deviations: >-
  By default it makes one update per batch of samples. With a verifier, it skips prompts without a correct completion.
command: ./waggle compare recipes/arms/sentiment.yaml
outcome: It raises a pretrained model's sentiment reward as well as GRPO and PPO do, at a similar KL.
results: docs/results/learning.md#raft-grpo-and-ppo
