title: Self-Consuming Generative Models with Curated Data Provably Optimize Human Preferences
arxiv: "2407.09499"
purpose: self-improvement
names: [luce]
summary: Retrains a model on its own samples, picked by a softmax over rewards.
deviations: Each round is a gradient step instead of a full refit. Real data is mixed in by interleaving SFT phases.
command: |-
  ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
  ./waggle compare recipes/arms/luce.yaml
outcome: >-
  Uncurated self-training only drifts, and the gain grows with the number of candidates. Real data holds the policy
  closer to its start.
results: plugins/research/docs/results.md#self-training-on-curated-samples
