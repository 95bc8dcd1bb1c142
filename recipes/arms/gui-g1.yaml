# Ablation of GUI-G1 (arXiv:2505.15810) with equal samples and updates. pass@1 is the hit rate.
#
#   hit-only, overlap-only   a single reward term
#   grpo                     the full reward with GRPO's loss and advantage
#
# The second command gives a run's ratio of predicted to true box area in its last five steps:
#
#   ./waggle compare recipes/arms/gui-g1.yaml
#   ./waggle rollouts runs/gui-g1-arms/hit-only-seed-1 "SELECT avg((p[2] - p[0]) * (p[3] - p[1])) / avg((t[2] - t[0]) * (t[3] - t[1]))
#     FROM (SELECT CAST(split(completion, ',') AS array<int>) AS p, CAST(split(answer, ',') AS array<int>) AS t
#       FROM rollouts WHERE step > 265 AND completion RLIKE '^[0-9](,[0-9]){3}$')"
name: gui-g1-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/mean, entropy]
arms:
  - name: gui-g1
    recipe: ../testbeds/grounding.yaml
    set: []
  - name: grpo
    recipe: ../testbeds/grounding.yaml
    set: ["phases.rl.type=grpo"]
  - name: hit-only
    recipe: ../testbeds/grounding.yaml
    set:
      - "rewards={box: grounding, part: {type: grounding, overlap: 0, edges: 0},
          difficulty: {type: column, name: difficulty}}"
      - &part "phases.rl.composer.weights={box: 0, part: 1, difficulty: 0}"
  - name: overlap-only
    recipe: ../testbeds/grounding.yaml
    set:
      - "rewards={box: grounding, part: {type: grounding, hit: 0, overlap: 1, edges: 0},
          difficulty: {type: column, name: difficulty}}"
      - *part
