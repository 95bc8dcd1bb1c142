# InstructVideo (arXiv:2312.12490) with equal updates. editing runs 12 of 20 denoising steps, and whole-chain all of
# them. all-frames scores every frame, without attenuation.
#
#   ./waggle compare recipes/arms/instruct-video.yaml
name: instruct-video-arms
seeds: [1, 2, 3]
metric: ink/mean-score
columns: [eval/varied/diversity, cost/denoiser_calls]
arms:
  - name: whole-chain
    recipe: ../testbeds/moving-digits.yaml
    set: [phases.rl.sampler.strength=1]
  - name: editing
    recipe: ../testbeds/moving-digits.yaml
    set: []
  - name: all-frames
    recipe: ../testbeds/moving-digits.yaml
    set: [phases.rl.rewards.ink.segments=8, phases.rl.rewards.ink.decay=0]
