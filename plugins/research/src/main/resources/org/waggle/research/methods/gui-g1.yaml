about: >-
  GRPO for GUI grounding, with difficulty weights and without length bias (GUI-G1). The reward named difficulty weights
  each prompt's loss; give it weight 0 in the composer.
paper: GUI-G1, arXiv:2505.15810
status: experimental
keys:
  type: rl
  sampler: {settings: {temperature: 0.9}}
  advantage: {type: group-mean, divide-by-std: none}
  selector: {type: channel-weight, channel: difficulty}
  objective: {type: clipped-ratio, aggregation: fixed-length-mean}
