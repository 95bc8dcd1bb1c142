about: >-
  Directional Preference Alignment (DPA). Fine-tunes on the best completion under the reward weights stated in the
  prompt, so one policy learns all trade-offs between two rewards. Requires the directional task.
paper: Directional Preference Alignment, arXiv:2402.18571
status: experimental
keys:
  type: rl
  composer: directional
  advantage: none
  selector: {type: best-of-group, min-reward: -1e300, skip-blank: true}
  objective: {type: raft}
