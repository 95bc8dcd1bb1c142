about: >-
  Advantage-weighted regression (AWR). Fine-tunes on every completion with a weight that grows exponentially with its
  reward.
paper: Advantage-Weighted Regression, arXiv:1910.00177
purpose: policy-optimization
status: experimental
keys:
  type: rl
  advantage: exponential
  selector: all
  objective: raft
