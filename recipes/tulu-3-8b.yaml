# This recipe has never been run, only validated.
# TÜLU 3 (arXiv:2411.15124) with its 8B hyperparameters: SFT on decontaminated data, DPO on on-policy and off-policy
# pairs, a reward model, then PPO with a math verifier. It needs a GPU cluster.
# recipes/tulu-3.yaml runs the same phases on a CPU in minutes.
#
#   ./waggle train recipes/tulu-3-8b.yaml --master …
#
# Llama-3.1-8B needs a chat template in its folder. For 70B, use learning rates 2e-6, 2e-7 and 1e-7 and a KL coefficient
# of 0.07. Set steps to cover 2 epochs of SFT and 1 of DPO. The paper's reward model starts from its SFT model.
models:
  teacher: Llama-3.1-8B-Instruct
  rm: Llama-3.1-8B-Instruct
  policy: {path: Llama-3.1-8B, prompts: chat}
task:
  path: gsm8k/main/train-*.parquet
  extract: {answer: "#### (.+)"}
  held-out: {type: files, path: gsm8k/main/test-*.parquet}
rewards: {correct: math, finished: finished}
evaluators: {test: {type: pass-at-k, problems: 1319, channel: correct, sampling: {temperature: 0, max-tokens: 2048}}}
checkpoints: {every: 100, keep-last: 2}
phases:
  - type: sft
    model: policy
    task:
      type: dataset
      path: tulu-3-sft-mixture/data/train-*.parquet
      columns: {messages: messages}
      held-out: 0
      max-tokens: 4096
      decontaminate: {type: n-grams, share: 0.5, n: 8}
    steps: 14000
    batch-size: 128
    optimizer: {learning-rate: 5e-6, schedule: {shape: linear, warm-up: 420}}
    evaluate-every: 2000
  - &sample
    type: sample
    model: policy
    steps: 28
    problems: 256
    allocator: 4
    sampler: {settings: {max-tokens: 2048}}
    composer: {type: weighted-sum, weights: {correct: 1, finished: 0}}
  - {<<: *sample, name: off-policy, model: teacher}
  - &pairs
    type: tulu-dpo
    model: policy
    task: {max-tokens: 2048}
    steps: 30
    batch-size: 128
    optimizer: {learning-rate: 5e-7, schedule: {shape: linear, warm-up: 3}}
  # The same pairs, with the reward model's loss.
  - {<<: *pairs, name: reward-model, model: rm, objective: bradley-terry, optimizer: {learning-rate: 3e-6}}
  - type: rlvr
    model: policy
    steps: 400
    sampler: {settings: {max-tokens: 2048}}
    rewards: {correct: math, finished: finished, rm: {type: model, model: rm}}
    composer: {type: gated, channel: finished, otherwise: -10,
      composer: {type: weighted-sum, weights: {correct: 10, finished: 0, rm: 0}}}
    advantage: {initial-critic: rm}
