title: Unified Multimodal Chain-of-Thought Reward Model through Reinforcement Fine-Tuning
arxiv: "2505.03318"
purpose: llm-judges
names: [unified-reward-think, critiques, judge-sft]
experimental: [critiques]
summary: >-
  Teaches a judge to reason by a cold start and rejection sampling, then runs GRPO on its errors.
deviations: >-
  The judge sees the images of a prompt through a frozen tower, and compares completions of text; it takes no videos or
  generated images as completions. It gives a verdict on each completion instead of naming the better one, and GRPO also
  replays a tenth of the correctly judged examples. The paper's format reward is opt-in: add format-tags to the phase's
  rewards, as the recipes do. Their cold start comes from templates, and the comparison uses text only.
command: |-
  ./waggle train recipes/testbeds/screenshots-reward-think.yaml
  ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
  ./waggle compare recipes/arms/unified-reward-think.yaml
outcome: >-
  On text, each stage improves a tiny judge. GRPO on its errors does no better than on all pairs, as both saturate.
  Learning from images is not measured.
results: plugins/research/docs/results.md#unifiedreward-think
