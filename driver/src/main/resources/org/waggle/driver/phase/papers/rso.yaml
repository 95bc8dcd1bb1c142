title: Statistical Rejection Sampling Improves Preference Optimization
arxiv: "2309.06657"
purpose: preference-optimization
names: [rso, rejection-sampling]
summary: Builds DPO pairs from samples that rejection sampling draws from the estimated optimal policy.
deviations: >-
  A pointwise reward replaces the pairwise ranker, and pairs are formed in one round, without a tournament. By default
  each step samples from the current policy; the offline setting needs a sample phase.
command: ./waggle compare recipes/arms/rso.yaml
outcome: >-
  Not measured: its comparison has not been run on the letter-values testbed.
