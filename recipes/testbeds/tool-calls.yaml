# JSON calls to eight tools: SFT on data in which a tenth of the calls is incorrect, then tool-rl.
#
#   ./waggle train recipes/testbeds/tool-calls.yaml
models: {policy: {type: random-llama, alphabet: "\n _<>{}\":,/abcdefghijklmnopqrstuvwxyzABCDEFGLMOQRST0123456789=",
  max-positions: 256, hidden-size: 64, intermediate-size: 128}}
task: {type: tool-calls, calls: 1, prompt: "{request}=", demonstration-noise: 0.1}
rewards: {calls: tool-calls}
evaluators: {held-out: {type: pass-at-k, problems: 256, sampling: {max-tokens: 100}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
checkpoints: {best: ""}
phases:
  - {type: sft, name: warm-up, steps: 800, batch-size: 16, evaluate-every: 0,
      optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 10, final-fraction: 0.1}}}
  - type: tool-rl
    name: rl
    steps: 16
    problems: 16
    sampler: {settings: {max-tokens: 100}}
    optimizer: {learning-rate: 3e-4, beta2: 0.95, schedule: {shape: linear, warm-up: 2}}
    evaluate-every: 0
