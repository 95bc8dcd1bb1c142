# GRPO against a process reward model that learned from a verifier's votes (SPARK, arXiv:2512.03244), and against
# the ground truth. The last command measures the votes, separately for the letter with systematic errors:
#
#   ./waggle train recipes/testbeds/verifier-start.yaml --run verifier-start
#   ./waggle compare recipes/arms/spark-stepwise.yaml
#   ./waggle rollouts runs/spark-stepwise-arms/process-seed-1 "SELECT substr(prompt, i + 1, 1) = 'f' AS systematic,
#       avg(if(correct, share, 1 - share)) AS one_vote, avg(int(correct = (share > 0.5))) AS majority
#     FROM (SELECT *, split(completion, ' ')[i] = split(answer, ' ')[i] AS correct FROM rollouts
#       LATERAL VIEW posexplode(step_rewards['votes']) AS i, share WHERE completion RLIKE '^. . .$') GROUP BY 1"
name: spark-stepwise-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/correct, reward/process]
arms:
  - name: truth
    recipe: ../testbeds/verified-steps.yaml
    set: ["phases.rl.rewards={correct: exact-match}", "phases.rl.composer.weights={correct: 1}"]
  - name: process
    recipe: ../testbeds/verified-steps.yaml
    set: []
