title: >-
  SPARK: Stepwise Process-Aware Rewards for Reference-Free Reinforcement Learning
arxiv: "2512.03244"
purpose: llm-judges
names: [spark-stepwise, process-judge, judge-sft, single-answer]
summary: >-
  Labels steps by a verifier's majority vote, trains a process reward model on them, and gates its reward by format.
deviations: >-
  The spark-stepwise phase trains a classifier; process-judge with judge-sft trains the paper's generative model.
  Meta-critique and the two step-level advantages are not implemented.
command: ./waggle methods process-judge
outcome: "Not measured: it needs a verifier that reasons about each step, which no testbed model does."
