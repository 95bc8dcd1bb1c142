# On-policy distillation of SmolLM2-360M-Instruct into SmolLM2-135M-Instruct.
#
#   ./waggle train recipes/smollm2-distillation.yaml
#
# The student answers questions about bees; the file's own answers are not used. eval/loss is the reverse KL divergence
# from the teacher, in nats per token, on the student's answers to held-out questions. See docs/results/learning.md.
models: HuggingFaceTB/SmolLM2-135M-Instruct
task: {path: recipes/data/bees.jsonl, columns: {messages: messages}, held-out: 0.3}
engine: {precision: float32, gradient-checkpointing: false}
phases:
  - type: distillation
    reference: {model: HuggingFaceTB/SmolLM2-360M-Instruct}
    steps: 16
    problems: 6
    sampler: {settings: {max-tokens: 24}}
    optimizer: {learning-rate: 3e-5, schedule: {warm-up: 2}}
    evaluate-every: 8
