title: Accelerating LLM Reasoning via Early Rejection with Partial Reward Modeling
arxiv: "2508.01969"
purpose: search
names: [early-rejection]
experimental: [early-rejection]
summary: Beam search over reasoning steps that rejects candidates after the first tokens of a step.
deviations: The reward scores a partial step as it stands, without a step marker. Only max-tokens limits steps and rounds.
command: |-
  ./waggle train recipes/sentiment-vas.yaml
  ./waggle evaluate distilbert/distilgpt2 --recipe recipes/testbeds/sentiment-search.yaml
outcome: On completions of one step, it matches best-of-N with fewer policy tokens. It is not measured with a process reward model.
results: plugins/search/docs/results.md#sentiment
