title: Reinforced Preference Optimization for Recommendation
arxiv: "2510.12211"
purpose: search
names: [rere, label-beams, labels, ranking]
experimental: [label-beams, ranking]
summary: GRPO on the distinct items of a constrained beam search, with a penalty for highly ranked wrong ones.
deviations: >-
  The loss uses the unconstrained policy's log-probabilities. There is no dynamic sampling and no semantic or collaborative
  reward, and the reference policy is fixed by default.
command: ./waggle compare recipes/arms/rere.yaml
outcome: Far fewer groups lack a learning signal than with free sampling. Its gain in NDCG is within the noise.
results: plugins/search/docs/results.md#rere
