title: Self-Consuming Generative Models with Curated Data Provably Optimize Human Preferences
arxiv: "2407.09499"
purpose: self-improvement
names: [luce]
summary: Retrains a model on its own samples, picked by a softmax over rewards.
deviations: Each round is a gradient step instead of a full refit. Real data is mixed in by interleaving SFT phases.
command: ./waggle compare recipes/arms/luce.yaml
outcome: >-
  Uncurated self-training degrades the policy, and picking one of two samples reverses that. Real data has no measurable
  effect.
results: results/selection.md#self-training-on-curated-samples
