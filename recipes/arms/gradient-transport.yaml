# Whether GRPO learns as well when the gradients of eight lanes are rounded to bfloat16 before they are summed. The
# model computes in float32, so that is the only rounding. The arms count as equal if every run gains at least 0.3, and
# if bfloat16's paired difference is at least -0.01 on average and -0.03 for each seed, in pass@1 and in reward/mean.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/gradient-transport.yaml
name: gradient-transport-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/mean, entropy, grad_norm]
arms:
  - name: float32
    recipe: ../testbeds/typos.yaml
    set: [&lanes "engine.lanes=8", &steps "phases.rl.steps=24", "engine.gradient-transport=float32"]
  - name: bfloat16
    recipe: ../testbeds/typos.yaml
    set: [*lanes, *steps, "engine.gradient-transport=bfloat16"]
