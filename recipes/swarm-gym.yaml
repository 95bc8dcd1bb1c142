# Four LoRA adapters on one SmolLM2-135M-Instruct learn Reasoning Gym from 4 local and 4 external groups per round (SAPO,
# arXiv:2509.08721). The tasks are three of the paper's nine, made easier, and the model answers without reasoning.
#
#   ./waggle train recipes/swarm-gym.yaml
models:
  policy:
    path: HuggingFaceTB/SmolLM2-135M-Instruct
    adapter: {type: lora, rank: 8, alpha: 16}
    prompts: {type: chat, system: Reply with the result only.}
task:
  type: reasoning-gym
  held-out: 96
  mix:
    type: weighted
    parts:
      arithmetic:
        generator: {type: basic-arithmetic, min-terms: 2, max-terms: 2, min-digits: 1, max-digits: 2,
          operators: [plus, minus, times], parentheses: false, negation: false}
      calendar:
        generator: {type: calendar-arithmetic, year: 2023, questions: [weekday-of-date, count-days], most-days: 30,
          leap-years: 200}
      fractions:
        generator: {type: fraction-simplification, min-value: 1, max-value: 9, min-factor: 2, max-factor: 5, styles: [plain]}
rewards: {correct: reasoning-gym}
evaluators: {held-out: {type: pass-at-k, problems: 96, samples: 2, sampling: {max-tokens: 6}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, gradient-checkpointing: false}
nodes: {ada: {}, ben: {}, cyd: {}, dan: {}}
exchange: share
phases:
  - type: grpo
    steps: 20
    problems: 4
    sampler: {settings: {max-tokens: 6}}
    optimizer: {learning-rate: 1e-3, schedule: {shape: constant, warm-up: 0}}
    evaluate-every: 0
