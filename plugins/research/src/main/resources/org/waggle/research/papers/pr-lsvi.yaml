title: Making RL with Preference-based Feedback Efficient via Randomization
arxiv: "2310.14554"
purpose: reward-modeling
names: [pr-lsvi, active-reward-model]
experimental: [pr-lsvi]
summary: Explores with a reward sampled from the posterior, and requests labels only where such samples disagree.
deviations: >-
  The features are a frozen reward model's last hidden state, and the phase's policy gradient replaces value iteration
  in a linear MDP. The compared completions are the best of a group under two posterior samples. active-reward-model
  selects pairs by an ensemble's expected information gain (BALD) instead.
command: >-
  ./waggle compare recipes/arms/pr-lsvi.yaml
outcome: >-
  The query rule halves the oracle's calls at a similar reward; the gain over a frozen reward model is within the noise.
results: results/reward-modeling.md#label-queries
