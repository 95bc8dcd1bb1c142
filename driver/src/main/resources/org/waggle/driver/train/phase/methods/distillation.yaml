about: >-
  On-policy distillation. Samples completions from the policy, and minimizes the divergence between its next-token
  distributions and a teacher's, over the whole vocabulary. It needs prompts and a teacher, but no reward.
paper: On-Policy Distillation of Language Models, arXiv:2306.13649
purpose: supervised-fine-tuning
keys:
  type: rl
  allocator: 1
  composer: none
  advantage: none
  selector: all
  objective: divergence
  reference: model
  correction: none
