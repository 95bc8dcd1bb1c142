about: >-
  RAFT with importance sampling and clipping (RAFT++). Trains on all completions with a positive reward, in several
  updates per batch. With a reward model or a grading LLM judge, it selects those above the group mean.
paper: A Minimalist Approach to LLM Reasoning, arXiv:2504.11343
purpose: sample-selection
keys:
  type: rl
  mini-batches: 4
  advantage: none
  selector: {type: above-threshold, threshold: 0, relative: auto}
  objective: {type: raft-plus-plus}
