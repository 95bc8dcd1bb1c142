# Policy gradient methods on a flow model, with equal updates and about 480 denoiser calls for sampling per update.
# hicogen's groups share their initial noise; constant-noise is the same without its decay, at equal mean variance.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
#   ./waggle compare recipes/arms/flow-grpo.yaml
name: flow-grpo-arms
seeds: [1, 2, 3]
metric: ink/mean-score
columns: [eval/legible/mean-score, eval/varied/diversity, cost/denoiser_calls]
arms:
  - name: flow-grpo
    recipe: ../testbeds/digits.yaml
    set: [phases.rl.objective.kl-coefficient=0]
  - name: equal-weights
    recipe: ../testbeds/digits.yaml
    set: [phases.rl.objective.kl-coefficient=0, phases.rl.sampler.step-weights=equal]
  - name: ddpo
    recipe: ../testbeds/digits.yaml
    set: [phases.rl.type=ddpo, phases.rl.mini-batches=1]
  - name: hicogen
    recipe: ../testbeds/digits.yaml
    set: [phases.rl.type=hicogen, phases.rl.sampler.noise=1.08]
  - name: hicogen-equal-weights
    recipe: ../testbeds/digits.yaml
    set: [phases.rl.type=hicogen, phases.rl.sampler.noise=1.08, phases.rl.sampler.step-weights=equal]
  - name: constant-noise
    recipe: ../testbeds/digits.yaml
    set: [phases.rl.type=hicogen, phases.rl.sampler.noise=0.7, phases.rl.sampler.final-fraction=1]
  - name: g2rpo
    recipe: ../testbeds/digits.yaml
    set: [phases.rl.type=g2rpo, phases.rl.problems=5, phases.rl.sampler.branches=4]
  - name: tree-rpo
    recipe: ../testbeds/digits.yaml
    set: [phases.rl.type=tree-rpo, phases.rl.problems=10, phases.rl.sampler.depth=3, phases.rl.sampler.slide-every=1]
