about: >-
  PPO with an exploration bonus by random distribution distillation (RDD). A predictor learns noisy targets around a
  random network of each observation, so that its error estimates 1 / visits.
paper: Exploration by Random Distribution Distillation, arXiv:2505.11044
status: experimental
keys:
  type: rl
  rewards: {extrinsic: environment, intrinsic: rdd}
  advantage: gae
  selector: all
  objective: {type: actor-critic, policy: clipped-ratio}
