# The reward modeling losses of Secrets of RLHF II (arXiv:2401.06080). RL first moves the policy away from the labelled
# pairs. The reward model then makes 24 more updates on 1,024 labelled pairs, in batches that also hold unlabelled pairs
# of that policy. The metric is its accuracy on the policy's completions.
#
#   plain         no inner step, so the unlabelled pairs have no effect
#   contrastive   the same with the contrastive term
#
#   ./waggle compare recipes/arms/meta-rm.yaml
name: meta-rm-arms
seeds: [1, 2, 3]
metric: held-out/accuracy
columns: [rewards/accuracies, rewards/unlabelled_margins]
arms:
  - name: plain
    recipe: ../testbeds/letter-values-shift.yaml
    set: [phases.meta-rm.objective.inner-learning-rate=0]
  - name: meta-rm
    recipe: ../testbeds/letter-values-shift.yaml
    set: []
  - name: meta-rm-gentle
    recipe: ../testbeds/letter-values-shift.yaml
    set: [phases.meta-rm.objective.inner-learning-rate=0.02]
  - name: contrastive
    recipe: ../testbeds/letter-values-shift.yaml
    set: ["phases.meta-rm.objective={type: meta-rm, inner-learning-rate: 0, objective: contrastive}"]
