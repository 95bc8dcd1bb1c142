title: Evaluating Robustness of Reward Models for Mathematical Reasoning
arxiv: "2410.01729"
purpose: evaluation
names: [evaluate, reward-accuracy]
summary: With --ranked, tests whether a reward ranks the correct solution above many incorrect ones.
deviations: >-
  The benchmark's solutions are not included, only published scores for them. With --pairwise, a judge grades
  both solutions instead of naming the better one.
command: ./waggle evaluate --ranked driver/src/test/resources/rewardmath/internlm2-7b.jsonl
outcome: >-
  The metrics reproduce the paper's from its published scores. Over tiny reward models, they correlate weakly with
  best-of-N accuracy, and a pairwise test with a style gap correlates negatively. A small LLM judge does worse than
  chance, pairwise or not.
results: plugins/research/docs/results.md#rewardmath
