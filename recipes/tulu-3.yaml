# The TÜLU 3 pipeline (arXiv:2411.15124) for a tiny model. The first command is its SFT stage. DPO on on-policy and
# off-policy pairs follows, then a reward model, then PPO with a verifier and a critic that starts from that reward model.
# recipes/tulu-3-8b.yaml has the paper's 8B hyperparameters.
#
#   ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
#   ./waggle train recipes/tulu-3.yaml
models:
  rm: &sft {path: typos-start/checkpoints/step-000080/policy, prompts: plain}
  policy: *sft
task: {type: typos, prompt: "{word}="}
rewards: {correct: exact-match}
evaluators: {held-out: {type: pass-at-k, problems: 256, samples: 4, k: [1, 4], sampling: {max-tokens: 6}}}
engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, slots: 256,
  gradient-checkpointing: false, precision: float32}
phases:
  - {type: sample, model: policy, problems: 256, allocator: 4, sampler: &short {settings: {max-tokens: 6}}}
  # The reference answers stand in for a stronger model's completions.
  - type: score
    steps: 1
    name: off-policy
    model: policy
    task: {type: query, sql: "SELECT DISTINCT prompt, answer, answer AS completion FROM rollouts"}
  - {type: tulu-dpo, name: preferences, model: policy, steps: 4, evaluate-every: 0,
      optimizer: &adam {learning-rate: 5e-4, beta2: 0.95, schedule: {shape: constant, warm-up: 0, final-fraction: 1}}}
  # The same pairs, with the reward model's loss.
  - {type: tulu-dpo, name: reward-model, model: rm, objective: bradley-terry, steps: 12, evaluate-every: 0,
      optimizer: {<<: *adam, learning-rate: 2e-3}}
  - type: rlvr
    name: rl
    model: policy
    steps: 4
    problems: 256
    epochs: 1
    sampler: *short
    rewards: {correct: exact-match, finished: finished, rm: {type: model, model: rm}}
    composer: {type: gated, channel: finished, otherwise: -10,
      composer: {type: weighted-sum, weights: {correct: 10, finished: 0, rm: 0}}}
    advantage: {initial-critic: rm}
    optimizer: *adam
    evaluate-every: 0
