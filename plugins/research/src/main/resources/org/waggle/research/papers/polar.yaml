title: Pre-Trained Policy Discriminators are General Reward Models
arxiv: "2507.05197"
purpose: reward-modeling
names: [polar]
summary: Pre-trains a reward model without labels to recognize completions from the same policy as a reference.
deviations: >-
  The pool is whichever models and checkpoints the recipe samples from, on your prompts instead of corpus prefixes. A
  newline replaces the special separator token, and pairs of unequal length are skipped.
command: >-
  ./waggle compare recipes/arms/polar.yaml
outcome: >-
  Pre-training on 24 policies beats 200 labelled pairs on new styles, and both together are best. RL against the result
  is not measured.
results: plugins/research/docs/results.md#polar
