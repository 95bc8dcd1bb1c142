title: Preference Fine-Tuning of LLMs Should Leverage Suboptimal, On-Policy Data
arxiv: "2404.14367"
purpose: sample-selection
names: [best-of-n-negative, best-of-n]
summary: Compares on-policy with offline samples, with and without a negative gradient.
deviations: The paper's bandit experiments are not included. The negative gradient stops at a floor.
command: ./waggle compare recipes/arms/on-policy.yaml
outcome: >-
  Negative gradients degrade the policy offline, but not on-policy. The testbed has too little headroom to show a gain
  from them.
results: results/selection.md#on-policy-and-offline-samples
