about: >-
  REINFORCE that skips prompts whose completions are all correct or all incorrect. Correct and incorrect completions get
  advantages of equal size.
paper: A Minimalist Approach to LLM Reasoning, arXiv:2504.11343
purpose: policy-optimization
keys:
  type: rl
  advantage: constant-baseline
  selector: drop-zero-variance
