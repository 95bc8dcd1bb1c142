# Compares samplers on the task of sentiment-raft.yaml, without training the policy. The score is the classifier's logit
# for "positive", because its probability is close to 1 for all of them.
#
#   ./waggle train recipes/sentiment-vas.yaml
#   ./waggle evaluate distilbert/distilgpt2 --recipe recipes/testbeds/sentiment-search.yaml
models: {policy: distilbert/distilgpt2}
task: {path: recipes/data/reviews, format: jsonl, max-tokens: 64}
rewards:
  positive: {type: model, model: distilbert/distilbert-base-uncased-finetuned-sst-2-english, input: joined, label: POSITIVE}
  value: {type: value, model: runs/sentiment-vas}
evaluators:
  plain: &evaluator
    type: search
    channel: positive
    threshold: 0
    problems: 32
    samples: 2
    sampler: {type: plain, settings: &settings {min-tokens: 16, max-tokens: 16}}
  best-of-8: {<<: *evaluator, sampler: {type: best-of-n, n: 8, channel: positive, settings: *settings}}
  fk-steering: {<<: *evaluator, sampler: {type: fk-steering, lambda: 2, channel: positive, settings: *settings}}
  early-rejection:
    <<: *evaluator
    sampler: {type: early-rejection, beams: 2, expansions: 5, after: 8, separator: "", channel: positive, settings: *settings}
  vas: {<<: *evaluator, sampler: {type: vas, candidates: 10, channel: value, settings: *settings}}
engine: {precision: float32}
phases: [{type: sample, sampler: {settings: *settings}}]
