title: >-
  Harnessing Negative Signals: Reinforcement Distillation from Teacher Data for LLM Reasoning
arxiv: "2505.24850"
purpose: preference-optimization
names: [redi]
summary: Learns from correct and incorrect traces with an asymmetric loss and no reference model.
deviations: A rejected completion is lowered only down to a floor, which bounds the loss.
command: |-
  ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
  ./waggle compare recipes/arms/redi.yaml
outcome: >-
  It improves the policy about as much as DPO, but less than SFT on the chosen completions, on short and nearly
  identical pairs.
results: plugins/research/docs/results.md#redi
