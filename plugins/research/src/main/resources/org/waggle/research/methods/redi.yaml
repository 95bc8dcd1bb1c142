about: >-
  Reinforcement distillation (REDI) from correct and incorrect teacher traces. Raises the likelihood of the chosen trace
  and, with a smaller weight, lowers that of the rejected one. Run it after SFT; it needs no reference model.
paper: Harnessing Negative Signals, arXiv:2505.24850
status: experimental
keys:
  type: pairs
  objective: redi
