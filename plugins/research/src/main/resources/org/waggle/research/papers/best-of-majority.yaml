title: >-
  Best-of-Majority: Minimax-Optimal Strategy for Pass@k Inference Scaling
arxiv: "2510.03199"
purpose: reward-hacking
names: [best-of-majority]
experimental: [best-of-majority]
summary: Selects by reward among the answers that are frequent enough.
deviations: >-
  An answer's reward is the highest among its completions, which the paper leaves open. It is an evaluator, not a
  sampler.
command: ./waggle compare recipes/arms/best-of-majority.yaml
outcome: Unlike best-of-N it does not degrade as N grows, but with this weak reward model majority voting beats both.
results: plugins/research/docs/results.md#best-of-majority
