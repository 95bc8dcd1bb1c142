title: Subject-driven Text-to-Image Generation via Preference-based Reinforcement Learning
arxiv: "2407.12164"
purpose: diffusion
names: [rpo]
summary: Learns a subject from reference images, with DPO against generated ones.
deviations: >-
  The current policy generates the other images, from the reference's prompt. The paper generates them once, from other
  prompts.
command: |-
  ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
  ./waggle compare recipes/arms/rpo.yaml
outcome: >-
  On digits it does no better than SFT with the same early stopping: both forget other prompts. The harmonic reward is
  measured only with pixel similarities, not with `clip`.
results: plugins/flow/docs/results.md#rpo
