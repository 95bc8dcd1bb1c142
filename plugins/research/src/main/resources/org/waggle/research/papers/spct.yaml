title: Inference-Time Scaling for Generalist Reward Modeling
arxiv: "2504.02495"
purpose: llm-judges
names: [spct, critiques, judge-sft, meta-reward-model, meta-votes]
experimental: [critiques, meta-votes]
summary: >-
  Trains a judge to write principles and critiques, then averages several votes, filtered by a meta reward model.
deviations: >-
  Training uses pairs or single completions, not longer lists, and mixes in no general instruction data. Hinted
  sampling runs only where no other critique is usable. The prompts are Waggle's own.
command: |-
  ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
  ./waggle compare recipes/arms/spct.yaml
outcome: >-
  On a tiny judge, SFT on its own critiques followed by GRPO far exceeds either stage alone. Voting helps; the meta
  reward model adds nothing.
results: plugins/research/docs/results.md#spct
