title: A General Framework for Inference-time Scaling and Steering of Diffusion Models
arxiv: "2501.06848"
purpose: search
names: [fk-steering]
experimental: [fk-steering]
summary: Resamples particles by their intermediate rewards, for diffusion models and for text.
deviations: >-
  Text comes from an autoregressive model and is scored as it stands, where the paper has a text diffusion model. Weights
  carry over where adaptive resampling is skipped.
command: |-
  ./waggle train recipes/sentiment-vas.yaml
  ./waggle evaluate distilbert/distilgpt2 --recipe recipes/testbeds/sentiment-search.yaml
outcome: >-
  It matches best-of-N at equal cost on text, with fewer policy tokens. On CIFAR-10 and digits it reaches a higher
  reward, but an independent classifier confirms no gain.
results: plugins/search/docs/results.md#sentiment
