about: Trains a judge on pairs of replies, which the reward model then asks. It begins as a language model whose head is replaced.
paper: InstructGPT, arXiv:2203.02155
keys:
  type: pairs
  objective: bradley-terry
  optimizer: {learning-rate: auto 1e-5}
