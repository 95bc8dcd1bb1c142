# Online intrinsic rewards (ONI, arXiv:2410.23022) in mazes that differ only in the start, from a policy that moves at
# random, at equal episodes and updates. A pattern that matches picking up the key stands in
# for the LLM annotator.
#
#   ./waggle compare recipes/arms/oni.yaml
name: oni-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/extrinsic, reward/intrinsic, entropy]
arms:
  - name: classification
    recipe: ../maze.yaml
    set:
      - &task "task={type: maze, goals: '11,32', held-out-share: 0.3}"
      - &maze "environment={type: maze, teacher-noise: 1}"
      - &phases "phases=[
          {type: sft, name: warm-up, steps: 20, batch-size: 8, evaluate-every: 0,
            optimizer: {learning-rate: 3e-3, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}},
          {type: oni, name: rl, steps: 12, problems: 6, sampler: {settings: {max-tokens: 64}},
            rewards: {extrinsic: environment, intrinsic: {type: oni, annotator: {type: regex, pattern: '!'}, learning-rate: 1e-2}},
            objective: {policy: {kl-coefficient: 0}, value-learning-rate: 1e-2},
            optimizer: {learning-rate: 1e-3, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]"
  - name: retrieval
    recipe: ../maze.yaml
    set: [*task, *maze, *phases, "phases.rl.rewards.intrinsic.distillation=retrieval"]
  - name: extrinsic-only
    recipe: ../maze.yaml
    set: [*task, *maze, *phases, "phases.rl.composer.weights={extrinsic: 10, intrinsic: 0}"]
