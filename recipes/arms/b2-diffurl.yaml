# B²-DiffuRL (arXiv:2503.11240) against DDPO with a sparse reward: 1 if the ink exceeds 0.35, else 0. Each step samples with
# about 480 denoiser calls, then trains for two epochs with B²-DiffuRL's clip range.
#
#   ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
#   ./waggle compare recipes/arms/b2-diffurl.yaml
name: b2-diffurl-arms
seeds: [1, 2, 3]
metric: ink/pass@1
columns: [eval/legible/mean-score, eval/varied/diversity, cost/denoiser_calls]
arms:
  - name: ddpo
    recipe: ../testbeds/digits.yaml
    set:
      - &metric "evaluators.ink={type: greedy, problems: 128, channel: ink, threshold: 0.35, max-tokens: 10}"
      - &sparse "phases.rl.composer={type: shaped, channels: {ink: {scale: 1e6, shift: -3.5e5, low: 0, high: 1}}}"
      - phases.rl.type=ddpo
      - phases.rl.mini-batches=1
      - phases.rl.epochs=2
      - "phases.rl.objective={clip-low: 0.1, clip-high: 0.1}"
  - name: b2-diffurl
    recipe: ../testbeds/digits.yaml
    set: [*metric, *sparse, phases.rl.type=b2-diffurl, phases.rl.problems=12, phases.rl.allocator=5]
