about: REINFORCE++, the clipped surrogate loss with batch-normalized advantages. Needs only one completion per prompt.
paper: REINFORCE++, arXiv:2501.03262
purpose: policy-optimization
keys:
  type: rl
  problems: 256
  allocator: {type: fixed, group-size: 1}
  advantage: batch-mean
  selector: all
