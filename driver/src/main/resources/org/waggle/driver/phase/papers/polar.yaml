title: Pre-Trained Policy Discriminators are General Reward Models
arxiv: "2507.05197"
purpose: reward-modeling
names: [polar]
summary: Pre-trains a reward model without labels to recognize completions from the same policy as a reference.
deviations: >-
  The pool is whichever models and checkpoints the recipe samples from, on your prompts instead of corpus prefixes. A
  newline replaces the special separator token, and pairs of unequal length are skipped.
command: ./waggle methods polar
outcome: >-
  Not measured: the effect needs a large pool of diverse policies, which no testbed has.
