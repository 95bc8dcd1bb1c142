title: Making RL with Preference-based Feedback Efficient via Randomization
arxiv: "2310.14554"
purpose: reward-modeling
names: [active-reward-model, ensemble]
summary: Explores with a reward sampled from the posterior, and requests labels only where such samples disagree.
deviations: >-
  The members of an ensemble replace the Gaussian posterior, and the threshold is the median disagreement. A completion
  is a single action, so choosing the best under the sampled reward replaces value iteration in a linear MDP.
command: ./waggle compare recipes/arms/active-reward-model.yaml
outcome: >-
  Not measured: its comparison has not been run on the letter-values testbed.
