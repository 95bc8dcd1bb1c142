title: >-
  Reinforce-Ada: An Adaptive Sampling Framework for Reinforce-Style LLM Training
arxiv: "2510.04996"
purpose: sample-selection
names: [reinforce-ada]
summary: Samples each prompt until it has both correct and incorrect completions.
deviations: The baseline is the mean of the rewards themselves, which the released code first makes binary.
command: |-
  ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
  ./waggle compare recipes/arms/reinforce-ada.yaml
outcome: It at least matches uniform sampling with fewer samples.
results: plugins/research/docs/results.md#reinforce-ada
