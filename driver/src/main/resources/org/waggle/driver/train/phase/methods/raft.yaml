about: >-
  Reward-ranked fine-tuning (RAFT), or rejection sampling fine-tuning. Trains on the best completion per prompt.
  With a verifier, it must be correct.
paper: RAFT, arXiv:2304.06767
status: recommended
keys:
  type: rl
  advantage: none
  selector: best-of-group
  objective: {type: raft}
