title: Behavior Alignment via Reward Function Optimization
arxiv: "2310.19007"
purpose: exploration
names: [barfi]
experimental: [barfi]
summary: Learns how much of a heuristic reward to use, and the discount, by implicit gradients of the true return.
deviations: The policy is a linear softmax, so actions must be discrete. The Neumann series takes its step from the Hessian's norm, the outer gradient has a baseline, and a step has 16 episodes and no warm-up phase.
command: ./waggle compare recipes/arms/barfi.yaml
outcome: On a grid it stays near the optimum under a misleading heuristic that defeats the plain sum; the Hessian terms bring no gain there.
results: plugins/explore/docs/results.md#barfi
