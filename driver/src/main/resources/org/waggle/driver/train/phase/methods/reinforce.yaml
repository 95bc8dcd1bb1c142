about: >-
  REINFORCE, the plain policy gradient without importance ratio or clipping. Normalizes rewards by their running mean
  and standard deviation.
paper: Simple Statistical Gradient-Following Algorithms, doi:10.1007/BF00992696
purpose: policy-optimization
keys:
  type: rl
  advantage: running-mean
  selector: all
  objective: policy-gradient
