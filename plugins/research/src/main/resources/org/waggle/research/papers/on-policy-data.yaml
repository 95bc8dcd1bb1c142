title: Preference Fine-Tuning of LLMs Should Leverage Suboptimal, On-Policy Data
arxiv: "2404.14367"
purpose: sample-selection
names: [best-of-n-negative, best-of-n]
summary: Compares on-policy with offline samples, with and without a negative gradient.
deviations: The paper's bandit experiments are not included. The negative gradient stops at a floor.
command: |-
  ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
  ./waggle compare recipes/arms/on-policy.yaml
outcome: >-
  On-policy samples clearly beat offline ones. A negative gradient helps slightly on-policy, and hurts offline.
results: plugins/research/docs/results.md#on-policy-and-offline-samples
