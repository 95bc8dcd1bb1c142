# Full fine-tuning on GSM8K's solutions. against_trl.py sets the batch, and runs it beside TRL.
models: HuggingFaceTB/SmolLM2-135M-Instruct
task: {path: rows.jsonl, held-out: 0}
evaluators: {}
phases:
  - {type: sft, steps: 3, evaluate-every: 0}
