# This recipe has been planned and emulated, but never run on a real GPU. Its hyperparameters are not tuned.
# GRPO with a reference for Qwen2.5-32B on GSM8K, on eight GPUs of 80 GB and 1 TB of host memory. Two lanes divide the
# model among four GPUs each. A whole copy leaves a GPU room for few sequences, so vLLM servers would sample much faster.
# A checkpoint takes 524 GB.
# It reads GSM8K from a download: hf download openai/gsm8k --repo-type dataset --local-dir gsm8k
#
#   ./waggle train recipes/qwen2.5-32b-grpo.yaml --gpu all
#
# To see its plan on any machine, give `./waggle check` the options --gpu 0,1,2,3,4,5,6,7 --conf spark.waggle.gpuMemory=79g.
models:
  policy:
    path: Qwen/Qwen2.5-32B-Instruct
    prompts: {system: "Reason step by step, and put your final answer within \\boxed{}."}
task:
  path: gsm8k/main/train-*.parquet
  extract: {answer: "#### (.+)"}
  held-out: {type: files, path: gsm8k/main/test-*.parquet}
  max-tokens: 512
rewards: {correct: math}
evaluators: {test: {type: pass-at-k, problems: 1319, sampling: {temperature: 0}}}
checkpoints: {every: 20, keep-last: 2}
phases:
  - type: grpo
    steps: 30
    problems: 512
    sampler: {settings: {max-tokens: 2048}}
    mini-batches: 2
    correction: {type: truncated, threshold: 2}
    objective: {clip-high: 0.28, kl-coefficient: 0.001, kl-estimator: k2}
    optimizer: {learning-rate: 1e-6, schedule: {warm-up: 10, final-fraction: 1}}
