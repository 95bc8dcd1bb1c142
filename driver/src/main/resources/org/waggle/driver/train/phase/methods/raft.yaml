about: >-
  Reward-ranked fine-tuning (RAFT), or rejection sampling fine-tuning. Trains on the best completion per prompt. Its
  reward must be at least 1, unless it comes from a reward model or a grading LLM judge.
paper: RAFT, arXiv:2304.06767
status: recommended
keys:
  type: rl
  advantage: none
  selector: best-of-group
  objective: {type: raft}
