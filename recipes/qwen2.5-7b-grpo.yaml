# This recipe has been planned and emulated, but never run on a real GPU. Its hyperparameters are not tuned.
# GRPO with a reference for Qwen2.5-7B on GSM8K, on four GPUs of 24 GB and 192 GB of host memory. One lane divides the
# model among all four.
# It reads GSM8K from a download: hf download openai/gsm8k --repo-type dataset --local-dir gsm8k
#
#   ./waggle train recipes/qwen2.5-7b-grpo.yaml --gpu all
#
# To see its plan on any machine, give `./waggle check` the options --gpu 0,1,2,3 --conf spark.waggle.gpuMemory=22g.
models:
  policy:
    path: Qwen/Qwen2.5-7B-Instruct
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
    steps: 120
    problems: 128
    sampler: {settings: {max-tokens: 1024}}
    mini-batches: 2
    correction: {type: truncated, threshold: 2}
    objective: {clip-high: 0.28, kl-coefficient: 0.001, kl-estimator: k2}
    optimizer: {learning-rate: 1e-6, schedule: {warm-up: 10, final-fraction: 1}}
