about: >-
  Best-of-N fine-tuning with a negative gradient. Of 10 completions per prompt, raises the likelihood of the best and,
  with a smaller weight, lowers that of the worst.
paper: Preference Fine-Tuning of LLMs Should Leverage Suboptimal, On-Policy Data, arXiv:2404.14367
status: experimental
keys:
  type: rl
  allocator: 10
  advantage: none
  selector: best-and-worst
  objective: redi
