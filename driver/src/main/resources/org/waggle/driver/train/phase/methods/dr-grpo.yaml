about: >-
  GRPO without its length and difficulty biases. Advantages are not divided by the standard deviation, and the loss is
  normalized by the maximum completion length.
paper: Understanding R1-Zero-Like Training, arXiv:2503.20783
purpose: policy-optimization
status: recommended
keys:
  type: rl
  advantage: {type: group-mean, divide-by-std: none}
  objective: {type: clipped-ratio, aggregation: fixed-length-mean}
