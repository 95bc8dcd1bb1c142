title: Reward Shaping to Mitigate Reward Hacking in RLHF
arxiv: "2502.18770"
purpose: reward-hacking
names: [par, of-reference]
experimental: [par, of-reference]
summary: Bounds the reward as the probability that a completion is preferred to reference completions.
deviations: >-
  The references come from columns of the dataset; to follow the paper, fill them with samples of the SFT policy.
command: ./waggle compare recipes/arms/par.yaml
outcome: >-
  No gain in gold reward is shown, with two seeds that disagree.
results: plugins/research/docs/results.md#policies-against-a-learned-reward
