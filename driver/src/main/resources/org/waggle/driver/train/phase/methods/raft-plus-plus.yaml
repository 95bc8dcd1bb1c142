about: >-
  RAFT with importance sampling and clipping (RAFT++). Trains on all correct completions, in several
  updates per batch. With a graded reward, it selects those above the group mean.
paper: A Minimalist Approach to LLM Reasoning, arXiv:2504.11343
purpose: sample-selection
keys:
  type: rl
  mini-batches: 4
  advantage: none
  selector: {type: above-threshold, threshold: auto, relative: auto}
  objective: {type: raft-plus-plus}
