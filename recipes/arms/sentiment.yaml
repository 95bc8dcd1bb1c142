# RAFT, GRPO and PPO on the task of sentiment-raft.yaml. Each takes 32 samples and one update per step, at the same
# learning rate and without a KL penalty.
#
#   ./waggle compare recipes/arms/sentiment.yaml
name: sentiment-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [reward/mean, entropy]
arms:
  - name: raft
    recipe: ../sentiment-raft.yaml
    set:
      - &every "phases[0].evaluate-every=5"
      - &steps "phases[0].steps=15"
      - &samples "evaluators.held-out.evaluator.samples=2"
      - &groups "phases[0].problems=4"
  - name: grpo
    recipe: ../sentiment-raft.yaml
    set: [*every, *steps, *samples, *groups, "phases[0].type=grpo", "phases[0].objective={kl-coefficient: 0}"]
  - name: ppo
    recipe: ../sentiment-raft.yaml
    set:
      - "phases[0]={type: ppo, problems: 32, epochs: 1, objective: {policy: {kl-coefficient: 0}},
          advantage: {normalized-returns: false},
          sampler: {settings: {min-tokens: 16, max-tokens: 16}}, optimizer: {learning-rate: 5e-5}}"
      - *every
      - *steps
      - *samples
