title: Optimizing Chain-of-Thought Reasoners via Gradient Variance Minimization in Rejection Sampling and RL
arxiv: "2505.02391"
purpose: sample-selection
names: [gvm]
summary: Allocates samples to the prompts where they reduce gradient variance most.
deviations: >-
  Gradient norms come from the last layer only. It allocates anew in every step, and also trains on the pilot samples.
command: |-
  ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
  ./waggle compare recipes/arms/gvm.yaml
outcome: It shifts samples to hard prompts, without a measurable gain over uniform allocation.
results: plugins/research/docs/results.md#gvm
