about: >-
  Self-training on curated samples. Fine-tunes on one of 4 completions per prompt, sampled from a softmax over rewards
  (Luce's choice rule). Interleave sft phases to mix in real data.
paper: Self-Consuming Generative Models with Curated Data, arXiv:2407.09499
status: experimental
keys:
  type: rl
  allocator: 4
  advantage: none
  selector: luce
  objective: cross-entropy
