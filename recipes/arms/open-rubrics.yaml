# A judge that writes and applies rubrics (OpenRubrics, arXiv:2510.07743) against one that learns the grades directly,
# from the same pairs and with equal updates.
#
#   ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
#   ./waggle compare recipes/arms/open-rubrics.yaml
name: open-rubrics-arms
seeds: [1, 2, 3]
metric: pair_accuracy/judge
columns: [reward/rubrics]
arms:
  - name: direct
    recipe: ../testbeds/principles-rubrics.yaml
    set:
      - >-
        phases.learn.task={type: query, sql: "
          SELECT format_string('%sReply 1:\\n%s\\n\\nReply 2:\\n%s:', prompt, first, second) AS prompt, completion
          FROM rollout_pairs
          LATERAL VIEW stack(2, chosen, rejected, '1, 0', rejected, chosen, '0, 1') AS first, second, completion"}
      - phases.test.rewards.judge.criteria=false
      - phases.test.rewards.judge.criteria-prompt=''
      - phases.test.rewards.judge.prompt='{prompt}{completion}{question}'
  - name: rubrics
    recipe: ../testbeds/principles-rubrics.yaml
    set: []
