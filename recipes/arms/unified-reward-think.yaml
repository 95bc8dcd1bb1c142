# The last two stages of UnifiedReward-Think (arXiv:2505.03318); principles-start.yaml is its cold start. The judge
# trains on its own correct, well-formed reasoning, and then with GRPO on the pairs that it misjudged, or on all.
#
#   ./waggle train recipes/testbeds/principles-start.yaml --run principles-start
#   ./waggle compare recipes/arms/unified-reward-think.yaml
name: unified-reward-think-arms
seeds: [1, 2, 3]
metric: held-out/pass@1
columns: [reward/format]
arms:
  - name: all-pairs
    recipe: ../testbeds/principles.yaml
    set:
      - &question "task.judge.question='!'"
      - &rewards "rewards.format=format-tags"
      - &evaluator >-
        evaluators.held-out={type: pass-at-k, problems: 256, samples: 2, channel: right, sampling: {max-tokens: 44}}
      - &models "models={judge: {path: principles-start/checkpoints/step-000700/judge, prompts: plain}}"
      - &phases >-
        phases=[{type: sample, problems: 1536, allocator: 2, sampler: &long {settings: {max-tokens: 44}}},
          {type: sft, steps: 150, batch-size: 32, evaluate-every: 0,
            task: {type: query, sql: "SELECT prompt, chat, completion FROM rollouts WHERE reward = 2"},
            optimizer: &rate {learning-rate: 2e-3, beta2: 0.95, schedule: {shape: linear, warm-up: 3}}},
          {type: unified-reward-think, name: rl, steps: 24, problems: 24, sampler: *long, optimizer: *rate,
            rewards: {right: {type: verdict, form: auto}, format: format-tags}, evaluate-every: 0}]
      - phases.rl.task=recipe
  - name: misjudged
    recipe: ../testbeds/principles.yaml
    set: [*question, *rewards, *evaluator, *models, *phases]
