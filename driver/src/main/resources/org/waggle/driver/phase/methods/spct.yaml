about: Trains a judge in words by reinforcement, so that its grades put the better reply first. As in the paper after a phase of sft on those of its own judgements that were right.
paper: Inference-Time Scaling for Generalist Reward Modeling, arXiv:2504.02495
keys:
  type: rl
  allocator: 4
  task: {type: judgements, beginnings: 0}
  rewards: {right: {type: verdict, form: auto grade}}
  objective: {kl-coefficient: 0.08}
