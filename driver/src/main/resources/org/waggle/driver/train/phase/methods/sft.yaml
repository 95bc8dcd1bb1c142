about: Supervised fine-tuning (SFT). Minimizes cross-entropy on the dataset's completions.
paper: InstructGPT, arXiv:2203.02155
purpose: supervised-fine-tuning
status: recommended
keys:
  type: sft
