about: >-
  The exploration phase of EEF. Restarts the policy from six states of each failed expert trajectory, without training.
  Follow it with an eef phase.
paper: Exploring Expert Failures Improves LLM Agent Tuning, arXiv:2504.13145
status: experimental
keys:
  type: rl
  steps: 1
  problems: 256
  allocator: expert-restarts
  advantage: none
  selector: none
  evaluate-every: 0
