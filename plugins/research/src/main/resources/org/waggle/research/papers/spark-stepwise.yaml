title: >-
  SPARK: Stepwise Process-Aware Rewards for Reference-Free Reinforcement Learning
arxiv: "2512.03244"
purpose: llm-judges
names: [spark-stepwise, process-judge, judge-sft, single-answer]
experimental: [process-judge, single-answer]
summary: >-
  Labels steps by a verifier's majority vote, trains a process reward model on them, and gates its reward by format.
deviations: >-
  The spark-stepwise phase trains a classifier; process-judge with judge-sft trains the paper's generative model.
  Meta-critique and the two step-level advantages are not implemented.
command: |-
  ./waggle train recipes/testbeds/verifier-start.yaml --run verifier-start
  ./waggle compare recipes/arms/spark-stepwise.yaml
outcome: >-
  Votes remove a verifier's varying errors, but not its systematic ones. RL against the distilled judge learns without
  ground truth, and stays well below RL with it.
results: plugins/research/docs/results.md#process-rewards
