# Exploration bonuses (RDD, arXiv:2505.11044) at equal episodes and updates. The SFT model of recipes/maze.yaml knows only
# 4 × 4 mazes, so in 5 × 5 ones it has a row and a column to discover. All arms are rewarded for success; the new cells
# per episode are only logged.
#
#   ./waggle train recipes/maze.yaml --run maze-start --set phases.rl.steps=1
#   ./waggle compare recipes/arms/rdd.yaml
name: rdd-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/cells, reward/intrinsic, entropy]
arms:
  - name: no-bonus
    recipe: ../maze.yaml
    set:
      - &start "models.policy=maze-start/checkpoints/step-000300/policy"
      - &task "task={type: maze, side: 5}"
      - &maze "environment={type: maze, rewards: [success, cells]}"
      - &success "rewards={success: {type: environment, name: success}}"
      - &phases "phases=[{type: rdd, name: rl, steps: 40, problems: 64, allocator: 1, sampler: {settings: {max-tokens: 64}},
          rewards: {extrinsic: {type: environment, name: success}, intrinsic: rdd, cells: {type: environment, name: cells}},
          composer: {type: weighted-sum, weights: {extrinsic: 1, intrinsic: 1, cells: 0}},
          objective: {policy: {kl-coefficient: 0}, value-learning-rate: 1e-2},
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]"
      - phases.rl.composer.weights.intrinsic=0
  - name: rdd
    recipe: ../maze.yaml
    set: [*start, *task, *maze, *success, *phases]
  - name: rnd
    recipe: ../maze.yaml
    set: [*start, *task, *maze, *success, *phases, "phases.rl.rewards.intrinsic={type: rdd, sigma: 0}"]
