title: >-
  OpenRubrics: Towards Scalable Synthetic Rubric Generation for Reward Modeling and LLM Alignment
arxiv: "2510.07743"
purpose: llm-judges
names: [open-rubrics, judge-sft]
experimental: [open-rubrics]
summary: >-
  Derives rubrics by contrasting preference pairs, keeps those that recover the label, and trains a judge to write and
  apply them.
deviations: >-
  One model writes and applies rubrics, where the paper trains two, and the prompts are Waggle's own. A rubric must
  recover the label in both orders, and must not copy a completion.
command: |-
  ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
  ./waggle compare recipes/arms/open-rubrics.yaml
outcome: >-
  A tiny judge learns hidden principles from its own rubrics, but slightly less well than from the labels directly.
results: plugins/research/docs/results.md#openrubrics
