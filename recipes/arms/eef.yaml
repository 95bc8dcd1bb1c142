# Exploring Expert Failures (arXiv:2504.13145) on 5 × 5 mazes, starting from the SFT model of the 4 × 4 ones. On 80% of
# the layouts, the expert fetches the key and then walks the wrong way. All arms make the same number of updates; eef
# and rft sample six episodes per layout.
#
#   ./waggle train recipes/maze.yaml --run maze-start --set phases.rl.steps=1
#   ./waggle compare recipes/arms/eef.yaml
name: eef-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: []
arms:
  - name: eef
    recipe: ../maze.yaml
    set:
      - &start "models.policy=maze-start/checkpoints/step-000300/policy"
      - &task "task={type: maze, side: 5}"
      - &maze "environment={type: maze, teacher-noise: 0, teacher-lost: 0.8}"
      - &phases "phases=[
          {type: eef-explore, name: explore, problems: 96, sampler: {settings: {max-tokens: 64}}},
          {type: eef, name: fit, steps: 20, batch-size: 16, evaluate-every: 0,
            optimizer: {learning-rate: 1e-3, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]"
  - name: rft
    recipe: ../maze.yaml
    set: [*start, *task, *maze, *phases, "phases.explore.allocator={type: expert-restarts, states: 0, rollouts: 6}"]
  - name: clone-all
    recipe: ../maze.yaml
    set:
      - *start
      - *task
      - *maze
      - "phases=[{type: sft, name: fit, steps: 20, batch-size: 16, evaluate-every: 0,
          optimizer: {learning-rate: 1e-3, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]"
