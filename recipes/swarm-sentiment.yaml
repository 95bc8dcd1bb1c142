# distilgpt2 and SmolLM2-135M learn the task of sentiment-raft.yaml from 2 local and 2 external groups per round (SAPO,
# arXiv:2509.08721). Their architectures and tokenizers differ; they share only text. Downloads 890 MB.
#
#   ./waggle train recipes/swarm-sentiment.yaml
models: {distilgpt2: distilbert/distilgpt2, smollm2: HuggingFaceTB/SmolLM2-135M}
task: {path: recipes/data/reviews, format: jsonl, max-tokens: 64}
rewards:
  positive:
    type: model
    model: distilbert/distilbert-base-uncased-finetuned-sst-2-english
    input: joined
    label: POSITIVE
    output: probability
    threads: 2
evaluators:
  held-out:
    type: drift
    evaluator: {type: mean-score, problems: 32, samples: 4, sampling: &sampling {min-tokens: 16, max-tokens: 16}}
engine: {precision: float32, gradient-checkpointing: false}
checkpoints: {best: ""}
nodes: {distilgpt2: {model: distilgpt2}, smollm2: {model: smollm2}}
exchange: {type: share, external: 2}
phases:
  - type: grpo
    model: distilgpt2
    steps: 10
    problems: 2
    allocator: 8
    objective: {kl-coefficient: 0}
    sampler: {settings: *sampling}
    optimizer: {learning-rate: 5e-5}
    evaluate-every: 5
