# EconProver's heads (arXiv:2509.12603) against one prefix that is sampled four times, with equal samples and updates.
# The soft arms train only the prefixes' embeddings, and the text arms all weights.
#
#   ./waggle train recipes/testbeds/heads-start.yaml --run heads-start
#   ./waggle compare recipes/arms/econ-prover.yaml
name: econ-prover-arms
seeds: [1, 2, 3]
metric: held-out/hit@4
columns: [eval/held-out/pass@1]
arms:
  - name: one-soft-prefix
    recipe: ../testbeds/heads.yaml
    set: ["phases.heads.sampler.prefixes=[AB]", "evaluators.held-out.sampler.prefixes=[AB]"]
  - name: soft-heads
    recipe: ../testbeds/heads.yaml
    set: []
  - name: one-text-prefix
    recipe: ../testbeds/heads.yaml
    set: [phases.heads.sampler.soft=false, phases.heads.optimizer.learning-rate=5e-4,
      "phases.heads.sampler.prefixes=[AB]", "evaluators.held-out.sampler.prefixes=[AB]"]
  - name: text-heads
    recipe: ../testbeds/heads.yaml
    set: [phases.heads.sampler.soft=false, phases.heads.optimizer.learning-rate=5e-4]
