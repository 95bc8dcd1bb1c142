# A policy that learns to judge its own answers beside learning to answer (SPARK, arXiv:2509.22624). All arms begin with a
# policy that does both, and then draw as many completions for as many updates:
#
#   grpo         60 steps on sums
#   coevo        20 rounds of two steps on sums and one on its own answers to them
#   random       the same, where chance says which answers are right
#
# How well each judges in the end, of sums that it has trained on:
#
#   ./waggle compare recipes/arms/spark-coevo.yaml
#   ./waggle evaluate runs/spark-coevo-arms/ARM-seed-1 --max-tokens 12 --samples 4 --problems 512 --reward verdict --task "{type: judgements, beginnings: 0, judge: {type: judge, model: policy, question: '?', prompt: '{prompt}{completion}{question}'}, task: {type: running-sums, held-out: 0}}"
name: spark-coevo-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/correct, reward/right]
arms:
  - name: grpo
    recipe: ../testbeds/self-judge.yaml
    set: []
  - name: coevo
    recipe: ../testbeds/self-judge.yaml
    set:
      - 'phases.rl={type: rounds, times: 20, phases: [{type: grpo, name: rl, steps: 2, problems: 64, sampler: {settings: {max-tokens: 12}}, optimizer: {learning-rate: 5e-4, beta2: 0.95, moments: kept, schedule: {shape: constant, final-fraction: 1}}, evaluate-every: 0}, {type: spark-coevo, name: judged, problems: 64, task: {judge: {type: judge, model: policy, question: "?", prompt: "{prompt}{completion}{question}"}}, sampler: {settings: {max-tokens: 12}}, optimizer: {learning-rate: 5e-4, beta2: 0.95, moments: kept, schedule: {shape: constant, final-fraction: 1}}, evaluate-every: 0}]}'
  - name: random
    recipe: ../testbeds/self-judge.yaml
    set:
      - |-
        phases.rl={type: rounds, times: 20, phases: [
        {type: grpo, name: rl, steps: 2, problems: 64, sampler: {settings: {max-tokens: 12}}, optimizer: {learning-rate: 5e-4, beta2: 0.95, moments: kept, schedule: {shape: constant, final-fraction: 1}}, evaluate-every: 0},
        {type: spark-coevo, name: judged, problems: 64, task: {judge: {type: judge, model: policy, question: "?", prompt: "{prompt}{completion}{question}"},
          task: {sql: "SELECT prompt, chat, completion, md5(prompt || completion) < '8' AS label
            FROM rollouts
            WHERE phase LIKE 'rl%' AND sample < 2 AND trim(completion) <> ''
              AND step = (SELECT max(step) FROM rollouts WHERE phase LIKE 'rl%')
            ORDER BY prompt, chat, completion"}},
          sampler: {settings: {max-tokens: 12}}, optimizer: {learning-rate: 5e-4, beta2: 0.95, moments: kept, schedule: {shape: constant, final-fraction: 1}}, evaluate-every: 0}]}
