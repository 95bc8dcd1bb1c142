# Trains a value model for value-augmented sampling (VAS) on the task of sentiment-raft.yaml. The policy is not trained:
# a second distilgpt2 learns to predict, after each token, how positive the classifier will find the finished text.
#
#   ./waggle train recipes/sentiment-vas.yaml
#
# testbeds/sentiment-search.yaml then samples with it.
models: {policy: distilbert/distilgpt2, value: distilbert/distilgpt2}
task: {path: recipes/data/reviews, format: jsonl, max-tokens: 64}
rewards:
  positive: {type: model, model: distilbert/distilbert-base-uncased-finetuned-sst-2-english, input: joined, label: POSITIVE}
evaluators: {}
engine: {precision: float32, gradient-checkpointing: false}
phases:
  - {type: sample, model: policy, problems: 512, allocator: 8, sampler: {settings: {min-tokens: 16, max-tokens: 16}}}
  - {type: vas, model: value, steps: 128, batch-size: 32, optimizer: {learning-rate: 1e-4}}
