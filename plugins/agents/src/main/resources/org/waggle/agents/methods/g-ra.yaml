about: >-
  Gated reward accumulation (G-RA). GRPO in which an episode's other rewards, penalties included, count only if the
  reward named outcome is at least 0.5. That threshold suits outcome levels such as 0 (nothing submitted), 0.1 (empty),
  0.5 (wrong) and 1 (correct).
paper: Gated Reward Accumulation, arXiv:2508.10548
status: experimental
keys:
  type: rl
  composer: {type: gated-by-priority, gates: {outcome: {priority: 1, threshold: 0.5}}}
