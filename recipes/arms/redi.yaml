# REDI (arXiv:2505.24850) versus SFT on the chosen completions, its symmetric form and DPO. Arms with the same seed make
# equal updates on the same pairs. If logps/chosen falls, the learning rate is too high.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle compare recipes/arms/redi.yaml
name: redi-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [logps/chosen, logps/rejected]
arms:
  - name: chosen-only
    recipe: ../testbeds/typos-pairs.yaml
    set: ["phases.pairs.objective={type: redi, alpha: 0}"]
  - name: redi
    recipe: ../testbeds/typos-pairs.yaml
    set: []
  - name: symmetric
    recipe: ../testbeds/typos-pairs.yaml
    set: ["phases.pairs.objective={type: redi, alpha: 1}"]
  - name: dpo
    recipe: ../testbeds/typos-pairs.yaml
    set: [phases.pairs.type=dpo]
