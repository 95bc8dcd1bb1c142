# Sparse and dense rewards for PPO and RLOO in the maze (arXiv:2510.01132), with 64 episodes and one update per step.
# All arms start from the SFT model of recipes/maze.yaml.
#
#   ./waggle train recipes/maze.yaml --run maze-start --set phases.rl.steps=1
#   ./waggle compare recipes/arms/multi-turn.yaml
name: multi-turn-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [episodes/turns]
arms:
  - name: ppo-sparse
    recipe: ../maze.yaml
    set:
      - &start "models.policy=maze-start/checkpoints/step-000300/policy"
      - &score "environment={type: maze, rewards: [success, score]}"
      - &success "rewards={success: {type: environment, name: success}}"
      - &ppo "phases=[{type: multi-turn, name: rl, steps: 8, problems: 64, evaluate-every: 0,
          sampler: {settings: {max-tokens: 64}}, objective: {policy: {kl-coefficient: 0}, value-learning-rate: 1e-2},
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]"
  - name: ppo-dense
    recipe: ../maze.yaml
    set: [*start, *score, *success, *ppo, &dense "phases.rl.rewards={score: {type: score-increments, name: score, max-score: 2}}"]
  - name: rloo-sparse
    recipe: ../maze.yaml
    set:
      - *start
      - *score
      - *success
      - &rloo "phases=[{type: rloo, name: rl, steps: 8, problems: 8, allocator: 8, evaluate-every: 0,
          sampler: {settings: {max-tokens: 64, temperature: 0.7}}, objective: {kl-coefficient: 0},
          optimizer: {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0}}}]"
  - name: rloo-dense
    recipe: ../maze.yaml
    set: [*start, *score, *success, *rloo, *dense]
