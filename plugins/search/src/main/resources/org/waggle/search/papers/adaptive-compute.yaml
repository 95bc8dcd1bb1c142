title: "Adaptive Inference-Time Compute: LLMs Can Predict if They Can Do Better, Even Mid-Generation"
arxiv: "2410.02725"
purpose: search
names: [adaptive-compute, self-evaluation-examples]
experimental: [self-evaluation-examples]
summary: The policy predicts by one token whether starting over would help, and so stops or prunes its own sampling.
deviations: >-
  The examples are sampled online, and each label compares two samples by the recipe's reward. The paper trains only the
  verdict token; here the policy also imitates its winning or correct samples.
command: ./waggle train recipes/testbeds/self-evaluation.yaml
outcome: A tiny model gains accuracy in that training, but does not learn to evaluate its sums.
results: plugins/search/docs/results.md#adaptive-compute
