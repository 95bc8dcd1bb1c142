# Gated reward accumulation (arXiv:2508.10548) in a maze with look and submit, at equal episodes and updates. Twelve
# looks earn 2.4, and success earns 1. A short SFT phase teaches the two actions to the SFT model of recipes/maze.yaml.
#
#   ./waggle train recipes/maze.yaml --run maze-start --set phases.rl.steps=1
#   ./waggle compare recipes/arms/g-ra.yaml
name: g-ra-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/look, episodes/truncated, episodes/turns]
arms:
  - name: gated
    recipe: ../maze.yaml
    set:
      - &start "models.policy=maze-start/checkpoints/step-000300/policy"
      - &maze "environment={type: maze, submit: true, rewards: [outcome, look], teacher-noise: 0.4}"
      - &rewards "rewards={outcome: {type: environment, name: outcome}, look: {type: environment, name: look}}"
      - &channel "evaluators.held-out.channel=outcome"
      - &phases "phases=[
          {type: sft, name: warm-up, steps: 30, batch-size: 16, evaluate-every: 0,
            optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}},
          {type: g-ra, name: rl, steps: 12, problems: 6, evaluate-every: 0, sampler: {settings: {max-tokens: 64}},
            composer: {composer: {type: weighted-sum, weights: {outcome: 1, look: 0.2}}},
            optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]"
  - name: summed
    recipe: ../maze.yaml
    set: [*start, *maze, *rewards, *channel, *phases, "phases.rl.composer={type: weighted-sum, weights: {outcome: 1, look: 0.2}}"]
  - name: outcome-only
    recipe: ../maze.yaml
    set: [*start, *maze, *rewards, *channel, *phases, "phases.rl.composer={type: weighted-sum, weights: {outcome: 1, look: 0}}"]
