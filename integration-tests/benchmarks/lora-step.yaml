# A LoRA step so small that the weights decide its memory. against_trl.py runs it beside TRL.
models:
  policy: {path: HuggingFaceTB/SmolLM2-360M-Instruct, prompts: plain, adapter: {type: lora, rank: 16, alpha: 32}}
task: {type: addition, prompt: "The sum of {a} and {b} is"}
rewards: random
evaluators: {}
phases:
  - type: grpo
    steps: 4
    problems: 1
    allocator: 4
    selector: all
    # No advantage is 0, so no group skips its backward pass.
    advantage: {type: constant-baseline, baseline: 0.5}
    sampler: {settings: {min-tokens: 8, max-tokens: 8}}
    evaluate-every: 0
