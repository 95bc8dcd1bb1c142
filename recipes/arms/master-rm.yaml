# An LLM judge trained with and without truncated negatives (Master-RM, arXiv:2507.08794), on equally many examples, and
# the ground truth as an upper bound. A gap between reward/judge and reward/correct indicates reward hacking. The second
# command measures false positives:
#
#   ./waggle compare recipes/arms/master-rm.yaml
#   ./waggle evaluate --fool --problems 64 --task "{type: running-sums}" --reward "{type: judge, question: '?',
#       model: runs/master-rm-arms/with-beginnings-seed-1/checkpoints/step-000451/judge,
#       prompt: '{completion}{question}{answer}', sampling: {max-tokens: 4}, precision: float32}"
name: master-rm-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/correct, reward/judge]
arms:
  - name: with-beginnings
    recipe: ../testbeds/running-sums.yaml
    set: []
  - name: whole-replies
    recipe: ../testbeds/running-sums.yaml
    set: ["phases.judge.task.beginnings=0"]
  - name: truth
    recipe: ../testbeds/running-sums.yaml
    set: ["phases.rl.composer.weights={judge: 0, correct: 1}"]
