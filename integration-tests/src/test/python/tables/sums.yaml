# One step of SFT on the data that a test gives it.
models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 32, intermediate-size: 64, max-positions: 128}}
evaluators: {}
engine: {precision: float32}
phases: [{type: sft, steps: 1, batch-size: 2}]
