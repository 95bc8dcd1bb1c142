about: Trains a judge in words on replies that are right or wrong, and on beginnings that say nothing yet, which judges otherwise say yes to.
paper: One Token to Fool LLM-as-a-Judge, arXiv:2507.08794
keys:
  type: sft
  batch-size: 128
  optimizer: {learning-rate: auto 5e-6}
  task: {type: judgements, beginnings: 0.11}
