title: >-
  GUI-G1: Understanding R1-Zero-Like Training for Visual Grounding in GUI Agents
arxiv: "2505.15810"
purpose: agents
names: [gui-g1, grounding, screenshots]
experimental: [grounding, screenshots]
summary: GRPO for locating boxes, with a reward that constrains their size, and difficulty weights.
deviations: >-
  The vision tower is frozen. The recipe draws simple screenshots, starts with SFT, and asks for four numbers instead of
  JSON. The comparison uses grids of characters.
command: |-
  ./waggle train recipes/testbeds/screenshots-gui-g1.yaml
  ./waggle compare recipes/arms/gui-g1.yaml
outcome: >-
  On character grids, IoU alone inflates the boxes, and the full reward prevents most of that. Its loss does not beat
  GRPO's. Learning from screenshots is not measured.
results: plugins/research/docs/results.md#gui-g1
