title: Self-Evolutionary Large Language Models through Uncertainty-Enhanced Preference Optimization
arxiv: "2409.11212"
purpose: reward-hacking
names: [upo, ensemble]
summary: >-
  Runs iterative DPO on the pairs that the reward model is certain of, with labels smoothed by its uncertainty.
deviations: >-
  An ensemble of reward models replaces the estimator with Monte Carlo dropout, and the more certain half is selected
  instead of sampled. The flipped label's weight is bald / (2 ln 2), as the printed formula would flip every label. The
  likelihood term's weight, 0.1, is not from the paper.
command: ./waggle compare recipes/arms/upo.yaml
outcome: >-
  Its uncertainty finds misranked pairs, though less well than a small margin. Its gain in gold reward is within the
  noise.
results: plugins/research/docs/results.md#policies-against-a-learned-reward
