title: Reasoning or Memorization? Unreliable Results of Reinforcement Learning Due to Data Contamination
arxiv: "2507.10532"
purpose: evaluation
names: [contamination-audit, random-calculation]
experimental: [contamination-audit, random-calculation]
summary: Detects memorized test sets by letting a model continue partial prompts.
deviations: Only plain-text prompts can be audited, not conversations.
command: ./waggle compare recipes/arms/contamination.yaml
outcome: The audit separates a contaminated model from a clean one. A random reward improves neither at this scale.
results: plugins/research/docs/results.md#contamination
