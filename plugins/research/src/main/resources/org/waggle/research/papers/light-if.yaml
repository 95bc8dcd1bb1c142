title: >-
  Light-IF: Endowing LLMs with Generalizable Reasoning via Preview and Self-Checking for Complex Instruction Following
arxiv: "2508.03178"
purpose: policy-optimization
names: [light-if, entropy-sft]
summary: GRPO for instruction following, with dense rewards and a token-level entropy bonus.
deviations: >-
  The entropy bonus is normalized within a sequence instead of a micro-batch. The prompt synthesis and the filtering by
  pass rate are not included.
command: ./waggle compare recipes/arms/light-if.yaml
outcome: >-
  Partial credit does not beat a binary reward. The entropy bonus preserves entropy only at a scale that slows learning.
results: plugins/research/docs/results.md#light-if
