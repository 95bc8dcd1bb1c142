# A run of two steps that needs no files.
models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 32, intermediate-size: 64, max-positions: 128}}
task: {type: addition, prompt: "{a}+{b}=", held-out: 8}
rewards: exact-match
evaluators: {held-out: {type: pass-at-k, problems: 8, samples: 1, sampling: {max-tokens: 3}}}
engine: {precision: float32, threads-per-lane: 1, threads-per-rollout-lane: 1}
phases:
  - {type: sft, steps: 1, batch-size: 4}
  - {type: grpo, steps: 1, problems: 4, allocator: 2, sampler: {settings: {max-tokens: 3}}}
