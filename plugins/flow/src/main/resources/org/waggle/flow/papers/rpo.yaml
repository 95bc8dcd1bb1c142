title: Subject-driven Text-to-Image Generation via Preference-based Reinforcement Learning
arxiv: "2407.12164"
purpose: diffusion
names: [rpo]
summary: Learns a subject from reference images, with DPO against generated ones.
deviations: The current policy generates the other images.
command: |-
  ./waggle train recipes/testbeds/digits-start.yaml --run digits-start
  ./waggle compare recipes/arms/rpo.yaml
outcome: >-
  On digits it forgets other prompts as SFT does. A higher beta prevents that, but then it does not learn the subject.
results: results/diffusion.md#rpo
