# Teaches SmolLM2-135M-Instruct to follow verifiable instructions: a short SFT, then GRPO with IFEval's checkers as the
# reward, as in TÜLU 3 (arXiv:2411.15124). docs/results/ifeval.md has the commands that prepare data/ifeval, and the scores.
#
#   ./waggle train recipes/ifeval.yaml
models: {policy: HuggingFaceTB/SmolLM2-135M-Instruct}
task:
  path: data/ifeval/train.jsonl
  held-out: data/ifeval/validation.jsonl
  # The benchmark is read only to drop training rows that overlap it.
  decontaminate: {type: n-grams, benchmarks: data/ifeval/input_data.jsonl}
rewards:
  followed: {type: trl, file: recipes/ifeval/rewards.py, function: followed}
  substantial: {type: trl, file: recipes/ifeval/rewards.py, function: substantial}
  finished: finished
evaluators:
  held-out: {type: all-rewards, problems: 200, samples: 1, sampling: {temperature: 0, max-tokens: 128},
    weights: &followed {followed: 1, substantial: 0, finished: 0}}
validation: {loss: never}
engine: {gradient-checkpointing: false, micro-batch-tokens: 1280}
checkpoints: {every: never, keep-last: 2, best: ""}
phases:
  - type: sft
    steps: 130
    batch-size: 8
    optimizer: {learning-rate: 3e-4, beta2: 0.95, schedule: {shape: linear, warm-up: 5, final-fraction: 0.1}}
    evaluate-every: 0
  - type: grpo
    steps: 30
    problems: 16
    allocator: 4
    sampler: {settings: {max-tokens: 96, temperature: 0.9}}
    # Stubs, loops and truncated answers earn nothing.
    composer:
      type: gated
      channel: finished
      composer:
        type: gated
        channel: substantial
        composer: {type: weighted-sum, weights: *followed}
    optimizer: {learning-rate: 1e-4, beta2: 0.95, schedule: {shape: linear, warm-up: 2, final-fraction: 0.1}}
    evaluate-every: 0
