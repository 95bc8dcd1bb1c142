about: >-
  Proximal Policy Optimization (PPO). Samples one completion per prompt and estimates advantages with GAE, using a value
  head on the policy as the critic.
paper: Proximal Policy Optimization, arXiv:1707.06347
purpose: policy-optimization
status: recommended
keys:
  type: rl
  problems: 256
  allocator: 1
  advantage: gae
  selector: all
  epochs: 4
  objective: {type: actor-critic, policy: clipped-ratio}
