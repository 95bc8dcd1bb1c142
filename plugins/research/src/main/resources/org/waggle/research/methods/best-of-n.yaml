about: Best-of-N fine-tuning. Trains on the highest-reward of 10 completions per prompt, even if it is incorrect.
paper: Preference Fine-Tuning of LLMs Should Leverage Suboptimal, On-Policy Data, arXiv:2404.14367
status: experimental
keys:
  type: rl
  allocator: 10
  advantage: none
  selector: {type: best-of-group, min-reward: -1e9}
  objective: cross-entropy
