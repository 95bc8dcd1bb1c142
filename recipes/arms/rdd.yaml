# Exploration bonuses (RDD, arXiv:2505.11044) in 6 × 6 mazes whose exit is far from the key, from a policy that moves at
# random, at equal episodes and updates. The metric is the number of new cells per episode of 12 moves.
#
#   ./waggle compare recipes/arms/rdd.yaml
name: rdd-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [entropy]
arms:
  - name: rdd
    recipe: ../maze.yaml
    set:
      - &task "task={type: maze, side: 6, goals: '55,00'}"
      - &maze "environment={type: maze, teacher-noise: 1, rewards: [success, cells]}"
      - &cells "rewards={cells: {type: environment, name: cells}}"
      - &mean "evaluators={held-out: {type: mean-score, problems: 128, samples: 1, sampling: {max-tokens: 64}}}"
      - &phases "phases=[
          {type: sft, name: warm-up, steps: 20, batch-size: 8, evaluate-every: 0,
            optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}},
          {type: rdd, name: rl, steps: 10, problems: 4, sampler: {settings: {max-tokens: 64}},
            rewards: {extrinsic: {type: environment, name: success}, intrinsic: rdd},
            objective: {policy: {kl-coefficient: 0}, value-learning-rate: 1e-2},
            optimizer: {learning-rate: 1e-3, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]"
  - name: rnd
    recipe: ../maze.yaml
    set: [*task, *maze, *cells, *mean, *phases, "phases.rl.rewards.intrinsic={type: rdd, sigma: 0}"]
  - name: no-bonus
    recipe: ../maze.yaml
    set: [*task, *maze, *cells, *mean, *phases, "phases.rl.composer={type: weighted-sum, weights: {extrinsic: 1, intrinsic: 0}}"]
