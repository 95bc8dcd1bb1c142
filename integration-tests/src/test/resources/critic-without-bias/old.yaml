models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 16, hidden-size: 8, intermediate-size: 8, layers: 1, heads: 2}}
task: {type: addition, min-operand: 1, max-operand: 4, max-sum: 8, prompt: "{a}+{b}=", held-out: 0}
rewards: {digit: {type: regex, pattern: "^[0-4].*"}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 2, precision: float32}
checkpoints: {every: 1, keep-last: 2}
phases: [{type: ppo, steps: 2, problems: 16, sampler: {settings: {max-tokens: 3}}}]
