# Positive and negative reinforcement (arXiv:2506.01347) with equal samples, measured by pass@4. Each batch is used for
# 4 updates, because the expected gradients are equal with a single update. Compare pass@4 at equal pass@1.
#
#   w-reinforce   weight 1 for incorrect completions, 0.1 for correct ones
#   nsr, psr      only incorrect, only correct completions
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/w-reinforce.yaml
name: w-reinforce-arms
seeds: [1, 2, 3]
metric: held-out/pass@4
columns: [eval/held-out/pass@1, entropy]
arms:
  - name: grpo
    recipe: ../testbeds/typos.yaml
    set:
      - &updates phases.rl.mini-batches=4
      - &rate phases.rl.optimizer.learning-rate=2e-4
  - name: w-reinforce
    recipe: ../testbeds/typos.yaml
    set: [*updates, *rate, phases.rl.type=w-reinforce]
  - name: nsr
    recipe: ../testbeds/typos.yaml
    set: [*updates, *rate, phases.rl.type=w-reinforce, "phases.rl.advantage={right: 0, wrong: 1}"]
  - name: psr
    recipe: ../testbeds/typos.yaml
    set: [*updates, *rate, phases.rl.type=w-reinforce, "phases.rl.advantage={right: 1, wrong: 0}"]
