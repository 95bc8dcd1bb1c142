title: >-
  Learning More with Less: A Dynamic Dual-Level Down-Sampling Framework for Efficient Policy Optimization
arxiv: "2509.22115"
purpose: sample-selection
names: [d3s]
summary: Trains on the completions and tokens with the most informative advantages.
deviations: The paper does not publish its fractions of completions and tokens, so the defaults are a guess.
command: |-
  ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
  ./waggle compare recipes/arms/d3s.yaml
outcome: It learns almost as fast as GRPO from fewer completions and tokens.
results: plugins/research/docs/results.md#d3s
