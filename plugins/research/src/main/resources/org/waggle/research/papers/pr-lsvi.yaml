title: Making RL with Preference-based Feedback Efficient via Randomization
arxiv: "2310.14554"
purpose: reward-modeling
names: [pr-lsvi, active-reward-model]
experimental: [pr-lsvi]
summary: Explores with a reward sampled from the posterior, and requests labels only where such samples disagree.
deviations: >-
  The job runs value iteration in a linear MDP, with several pairs per policy, and with noise scales and truncation
  thresholds that are settings rather than the theory's constants. The reward is for language models: its features are a
  frozen reward model's last hidden state, a policy gradient replaces value iteration, and the compared completions are
  the best of a group under two posterior samples. active-reward-model selects pairs by an ensemble's expected
  information gain (BALD) instead.
command: |-
  ./waggle compare recipes/arms/pr-lsvi-river.yaml
  ./waggle compare recipes/arms/pr-lsvi.yaml
outcome: >-
  In both settings, the query rule halves the labels at a similar reward. With a language model, the gain over a frozen
  reward model is within the noise.
results: plugins/explore/docs/results.md#pr-lsvi
