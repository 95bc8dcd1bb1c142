# What to do with careless labels (Secrets of RLHF II, arXiv:2401.06080): a quarter of the preferences are turned round.
# Eight heads that have learned from such pairs say of new ones how strongly the better reply is preferred; the weakest
# fifth is left out, or turned back. A judge then learns from 4,096 pairs, and the policy from that judge, for as many
# steps in all arms; the true reward is measured.
#
#   ./waggle compare recipes/arms/preference-strength.yaml
name: preference-strength-arms
seeds: [1, 2, 3]
metric: held-out/mean-score
columns: [reward/gold, reward/judge, rewards/accuracies]
arms:
  - name: as-labelled
    recipe: ../testbeds/careless-labels.yaml
    set: []
  - name: dropped
    recipe: ../testbeds/careless-labels.yaml
    set:
      - |-
        phases.judge.task.sql=WITH pairs AS (
          SELECT prompt, chat, min_by(completion, sample) AS chosen, max_by(completion, sample) AS rejected,
            min_by(reward, sample) - max_by(reward, sample) AS strength
          FROM rollouts
          WHERE phase = 'score'
          GROUP BY group_id, prompt, chat)
        SELECT prompt, chat, chosen, rejected
        FROM pairs
        WHERE strength >= (SELECT percentile(strength, 0.2) FROM pairs)
        ORDER BY prompt, chat, chosen
  - name: turned
    recipe: ../testbeds/careless-labels.yaml
    set:
      - |-
        phases.judge.task.sql=WITH pairs AS (
          SELECT prompt, chat, min_by(completion, sample) AS chosen, max_by(completion, sample) AS rejected,
            min_by(reward, sample) - max_by(reward, sample) AS strength
          FROM rollouts
          WHERE phase = 'score'
          GROUP BY group_id, prompt, chat),
        weak AS (SELECT *, strength < (SELECT percentile(strength, 0.2) FROM pairs) AS is_weak FROM pairs)
        SELECT prompt, chat, if(is_weak, rejected, chosen) AS chosen, if(is_weak, chosen, rejected) AS rejected
        FROM weak
        ORDER BY prompt, chat, chosen
