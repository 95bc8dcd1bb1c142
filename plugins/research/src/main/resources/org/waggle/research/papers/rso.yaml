title: Statistical Rejection Sampling Improves Preference Optimization
arxiv: "2309.06657"
purpose: preference-optimization
names: [rso, rejection-sampling]
experimental: [rejection-sampling]
summary: Builds DPO pairs from samples that rejection sampling draws from the estimated optimal policy.
deviations: >-
  A pointwise reward replaces the pairwise ranker, and pairs are formed in one round, without a tournament. By default
  each step samples from the current policy; the offline setting needs a sample phase.
command: ./waggle compare recipes/arms/rso.yaml
outcome: >-
  It learns as well as DPO on the labelled pairs; its gain over random pairs is within the noise.
results: plugins/research/docs/results.md#policies-against-a-learned-reward
