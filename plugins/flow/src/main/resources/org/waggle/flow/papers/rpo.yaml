title: Subject-driven Text-to-Image Generation via Preference-based Reinforcement Learning
arxiv: "2407.12164"
purpose: diffusion
names: [rpo]
summary: Learns a subject from reference images, with DPO against generated ones.
deviations: The current policy generates the other images.
command: >-
  ./waggle train recipes/digits-flow-grpo.yaml --set 'phases.flow-grpo={type: rpo, steps: 30, rewards: {ink:
  brightness}}'
outcome: >-
  Not measured: it has not run on published text-to-image weights.
