title: Policy Filtration in RLHF to Fine-Tune LLM for Code Generation
arxiv: "2409.06957"
purpose: reward-hacking
names: [pf-ppo, pf-ppo-critic, policy-filtration]
experimental: [policy-filtration]
summary: Trains on the completions whose rewards are most reliable, with a filter chosen by R².
deviations: >-
  Only pf-ppo-critic has the paper's critic; pf-ppo uses group-relative advantages. The power filter centres rewards on
  the group's mean. R² is fitted to ten reward bins, weighted by their mass.
command: ./waggle compare recipes/arms/pf-ppo.yaml
outcome: >-
  In a run long enough to overoptimize, the best-and-random filter keeps more gold reward; best-and-worst does not.
results: plugins/research/docs/results.md#policies-against-a-learned-reward
