# Text-to-SQL for SmolLM2-135M-Instruct on a generated shop database: an SFT phase, then GRPO on execution accuracy.
#
#   ./waggle train recipes/text-to-sql.yaml
#
# held-out/pass@1 is greedy execution accuracy; see docs/results/learning.md#text-to-sql.
models: {policy: {path: HuggingFaceTB/SmolLM2-135M-Instruct, adapter: {type: lora, rank: 16, alpha: 32}}}
task: {path: recipes/data/shop/questions.jsonl, held-out: 0.16}
environment: {type: sql, tables: [recipes/data/shop/customers.csv, recipes/data/shop/orders.csv]}
episodes: {max-turns: 2, max-turn-tokens: 48, max-observation-tokens: 32, max-prompt-tokens: 256}
rewards: sql-result
evaluators: {held-out: {type: pass-at-k, problems: 60, sampling: {temperature: 0, max-tokens: 128}}}
engine: {lanes: 2, threads-per-lane: 1, rollout-lanes: 2, threads-per-rollout-lane: 1, slots: 16, micro-batch-tokens: 384,
  gradient-checkpointing: false, head-chunk-tokens: 256, precision: float32}
phases:
  - {type: sft, steps: 32, batch-size: 2, evaluate-every: 0,
      optimizer: {learning-rate: 1e-3, beta2: 0.95, schedule: {warm-up: 0, final-fraction: 0.3}}}
  - {type: grpo, steps: 80, problems: 4, allocator: 8, sampler: {settings: {max-tokens: 128}}, evaluate-every: 0,
      optimizer: {learning-rate: 1e-4, beta2: 0.95, schedule: {shape: linear, warm-up: 0, final-fraction: 0.3}}}
