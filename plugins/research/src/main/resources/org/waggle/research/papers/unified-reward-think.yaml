title: Unified Multimodal Chain-of-Thought Reward Model through Reinforcement Fine-Tuning
arxiv: "2505.03318"
purpose: llm-judges
names: [unified-reward-think, critiques, judge-sft]
experimental: [critiques]
summary: >-
  Teaches a judge to reason by a cold start and rejection sampling, then runs GRPO on its errors.
deviations: >-
  Text only: the judge sees no images or videos. It gives a verdict on each completion instead of naming the better
  one, and GRPO also replays a tenth of the correctly judged examples. The paper's format reward is opt-in: add
  format-tags to the phase's rewards, as the comparison does.
command: |-
  ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
  ./waggle compare recipes/arms/unified-reward-think.yaml
outcome: >-
  Each stage improves a tiny judge. GRPO on its errors does no better than on all pairs, as both saturate.
results: results/llm-judges.md#unifiedreward-think
