# A LoRA step on GSM8K's questions, with completions of up to 256 tokens. against_trl.py sets the batch, and runs it beside TRL.
models:
  policy: {path: HuggingFaceTB/SmolLM2-135M-Instruct, adapter: {type: lora, rank: 16, alpha: 32}}
task: {path: rows.jsonl, held-out: 0}
rewards: random
evaluators: {}
phases:
  - type: grpo
    steps: 3
    selector: all
    # No advantage is 0, so no group skips its backward pass.
    advantage: {type: constant-baseline, baseline: 0.5}
    sampler: {settings: {max-tokens: 256}}
    evaluate-every: 0
