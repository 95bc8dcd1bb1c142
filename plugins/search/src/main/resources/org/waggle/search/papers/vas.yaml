title: Value Augmented Sampling for Language Model Alignment and Personalization
arxiv: "2405.06639"
purpose: search
names: [vas]
summary: Shifts the logits of a frozen policy by a value model that is trained on its samples.
deviations: >-
  Rewards are scaled to [0, 1], and the value model minimizes a cross-entropy instead of the squared error. It keeps no
  KV cache, so it reads the prefix again at each position, once for all candidates.
command: |-
  ./waggle train recipes/sentiment-vas.yaml
  ./waggle evaluate distilbert/distilgpt2 --recipe recipes/testbeds/sentiment-search.yaml
outcome: >-
  With a value model trained on few samples, it beats plain sampling, but is far behind best-of-N at equal cost.
results: plugins/search/docs/results.md#sentiment
