title: >-
  GUI-G1: Understanding R1-Zero-Like Training for Visual Grounding in GUI Agents
arxiv: "2505.15810"
purpose: agents
names: [gui-g1, grounding]
experimental: [grounding]
summary: GRPO for locating boxes, with a reward that constrains their size, and difficulty weights.
deviations: Screens are grids of characters, as image inputs are not supported.
command: ./waggle compare recipes/arms/gui-g1.yaml
outcome: >-
  IoU alone inflates the boxes, and the full reward prevents most of that. Its loss does not beat GRPO's.
results: results/rl-methods.md#gui-g1
