about: >-
  Trains an LLM judge with RL to grade the chosen completion higher (SPCT). Follows judge-sft on the judge's own
  correct critiques.
paper: Inference-Time Scaling for Generalist Reward Modeling, arXiv:2504.02495
status: experimental
keys:
  type: rl
  allocator: 4
  task: {type: judgements}
  rewards: {right: {type: verdict, form: auto grade}}
  objective: {kl-coefficient: 0.08}
