# Samplers that optimize ink without training, at 5 denoising steps and about 80 denoiser calls per image. A backward
# pass of reno costs two calls, which cost/denoiser_calls does not count. reward/legible guides no sampler.
# fk-steering, svdd and dts add noise at every step, so their baseline is best-of-16-sde, which does too.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
#   ./waggle compare recipes/arms/diffusion-samplers.yaml
name: diffusion-samplers-arms
seeds: [1, 2, 3]
metric: ink/mean-score
columns: [reward/ink, reward/legible, cost/denoiser_calls, cost/reward_calls]
arms:
  - name: best-of-16
    recipe: ../testbeds/digits-search.yaml
    set: []
  - name: best-of-16-sde
    recipe: ../testbeds/digits-search.yaml
    set:
      - "evaluators.ink.sampler={type: fk-steering, particles: 16, every: 0, settings: {max-tokens: 5}}"
      - "phases.sample.sampler={type: fk-steering, particles: 16, every: 0, settings: {max-tokens: 5}}"
  - name: plain
    recipe: ../testbeds/digits-search.yaml
    set:
      - "evaluators.ink.sampler={type: plain, settings: {max-tokens: 5}}"
      - "phases.sample.sampler={type: plain, settings: {max-tokens: 5}}"
  - name: fk-steering
    recipe: ../testbeds/digits-search.yaml
    set:
      - "evaluators.ink.sampler={type: fk-steering, particles: 16, every: 1, lambda: 100, settings: {max-tokens: 5}}"
      - "phases.sample.sampler={type: fk-steering, particles: 16, every: 1, lambda: 100, settings: {max-tokens: 5}}"
  - name: svdd
    recipe: ../testbeds/digits-search.yaml
    set:
      - "evaluators.ink.sampler={type: svdd, steps: 5, candidates: 19}"
      - "phases.sample.sampler={type: svdd, steps: 5, candidates: 19}"
  - name: dts
    recipe: ../testbeds/digits-search.yaml
    set:
      - "evaluators.ink.sampler={type: dts, steps: 5, rollouts: 26, width: 1, alpha: 0.6, search: true}"
      - "phases.sample.sampler={type: dts, steps: 5, rollouts: 26, width: 1, alpha: 0.6, search: true}"
  - name: reno
    recipe: ../testbeds/digits-search.yaml
    set:
      - "evaluators.ink.sampler={type: reno, steps: 5, iterations: 6}"
      - "phases.sample.sampler={type: reno, steps: 5, iterations: 6}"
