about: DPO on the policy's own replies that also makes its typical one less likely, so that it tries others. A step is one of the paper's iterations, which draws from the reference and then makes 160 updates. On fewer problems, set mini-batches too.
paper: Self-Exploring Language Models, arXiv:2405.19332
keys:
  type: rl
  steps: 3
  problems: 20480
  allocator: 3
  mini-batches: 160
  advantage: none
  selector: {type: best-and-worst, min-gap: 1e-6}
  objective: selm
  reference: {type: periodic, every-steps: 1}
  optimizer: {learning-rate: auto 5e-7, schedule: {shape: cosine, warm-up: 48}}
  evaluate-every: 1
