title: >-
  Self-Exploring Language Models: Active Preference Elicitation for Online Alignment
arxiv: "2405.19332"
purpose: self-improvement
names: [selm]
summary: Adds to online DPO a term that lowers the likelihood of the policy's typical completion.
deviations: >-
  All three ranked completions are sampled from the policy, where the paper takes two from a dataset. The typical one is
  sampled too, not decoded greedily.
command: ./waggle compare recipes/arms/selm.yaml
outcome: >-
  Its gain over iterative DPO is within the noise of three seeds.
results: plugins/research/docs/results.md#policies-against-a-learned-reward
