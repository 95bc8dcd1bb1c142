title: End-to-End Meta-Bayesian Optimisation with Transformer Neural Processes
arxiv: "2305.15930"
purpose: exploration
names: [nap]
experimental: [nap]
summary: Trains a transformer with PPO and a supervised loss to choose the next point of a Bayesian optimization, on related tasks.
deviations: The default model is far smaller, with 32 buckets and a higher learning rate. All tasks share one candidate set, and values are scaled by the source tasks' range. Training samples from all candidates rather than the top five, and the regret's floor is 0.01.
command: ./waggle compare recipes/arms/nap.yaml
outcome: It beats random search and RL without the supervised loss, and ties with expected improvement on a supervised neural process.
results: plugins/explore/docs/results.md#nap
