about: Learns from one completion of each problem, whose tokens a critic in the same model compares with what it expected.
paper: Proximal Policy Optimization, arXiv:1707.06347
keys:
  type: rl
  problems: 256
  allocator: 1
  advantage: gae
  selector: all
  epochs: 4
  objective: {type: actor-critic, policy: {type: clipped-ratio, kl-coefficient: auto}}
