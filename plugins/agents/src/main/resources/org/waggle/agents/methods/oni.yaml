about: >-
  PPO with online intrinsic rewards from LLM feedback (ONI). An LLM judge, by default the model named policy, labels the
  observations of episodes as helpful or not, and a classifier distills the labels into turn rewards.
paper: Online Intrinsic Rewards for Decision Making Agents from Large Language Model Feedback, arXiv:2410.23022
status: experimental
keys:
  type: rl
  rewards: {extrinsic: environment, intrinsic: oni}
  composer: {type: weighted-sum, weights: {extrinsic: 10, intrinsic: 0.4}}
  advantage: gae
  selector: all
  objective: {type: actor-critic, policy: clipped-ratio}
