title: >-
  SPARK: Synergistic Policy And Reward Co-Evolving Framework
arxiv: "2509.22624"
purpose: llm-judges
names: [spark-coevo, spark-pairwise, spark-reflect]
summary: Recycles a policy's rollouts into judging and reflection prompts, so that it becomes its own reward model.
deviations: >-
  Solving, pointwise judging, pairwise judging and reflection alternate as phases, where the paper mixes them in one
  batch. There is no judge-and-retry loop at inference, and the vision tower is frozen. The comparison uses text only.
command: |-
  ./waggle train recipes/testbeds/screenshots-spark.yaml
  ./waggle compare recipes/arms/spark-coevo.yaml
outcome: >-
  On text, pointwise co-training improves judging on training prompts and leaves pass@1 unchanged. The pairwise and
  reflection phases are not measured, nor is learning from images.
results: plugins/research/docs/results.md#co-training-policy-and-judge
