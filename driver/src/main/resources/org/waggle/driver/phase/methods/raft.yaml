about: Imitates the best completion of each problem. It must be right, unless a reward model ranks them.
paper: RAFT, arXiv:2304.06767
keys:
  type: rl
  advantage: none
  selector: best-of-group
  objective: {type: raft}
