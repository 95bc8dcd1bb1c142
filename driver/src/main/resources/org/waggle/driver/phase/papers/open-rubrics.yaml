title: >-
  OpenRubrics: Towards Scalable Synthetic Rubric Generation for Reward Modeling and LLM Alignment
arxiv: "2510.07743"
purpose: llm-judges
names: [open-rubrics, judge-sft]
summary: >-
  Derives rubrics by contrasting preference pairs, keeps those that recover the label, and trains a judge to write and
  apply them.
deviations: >-
  One model writes and applies rubrics, where the paper trains two, and the prompts are Waggle's own. A rubric must
  recover the label in both orders, and must not copy a completion.
command: ./waggle methods open-rubrics
outcome: "Not measured: it needs a teacher that writes useful rubrics, which no testbed model does."
