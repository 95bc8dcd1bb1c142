# No full run of this recipe is on record, only a shortened one.
# Nightly incremental training. Each run trains on the rows added since the last one, beside earlier ones, and is promoted
# unless it is worse. A run takes a minute or two on 2 cores.
#
#   mkdir -p sums; for a in $(seq 0 99); do for b in $(seq 0 99); do echo "{\"q\": \"$a+$b=\", \"a\": $((a + b))}"; done; done \
#       | shuf --random-source=README.md | split -l 2500 --additional-suffix=.jsonl - night-; mv night-aa.jsonl sums/
#   ./waggle scheduled recipes/arithmetic-nightly.yaml      # exit code 0: promoted
#   ./waggle scheduled recipes/arithmetic-nightly.yaml      # exit code 99: no new data
#   mv night-ab.jsonl sums/                                 # add data for the next run
#
# To train once on all files: ./waggle train recipes/arithmetic-nightly.yaml
models: {policy: {type: random-llama, alphabet: "0123456789+=", max-positions: 32}}
task: {path: sums, format: jsonl, columns: {prompt: q, answer: a}, held-out: 0.15, max-tokens: 16, too-long: refuse}
rewards: {correct: exact-match}
evaluators: {held-out: {type: pass-at-k, problems: 256, samples: 4, sampling: {max-tokens: 5}}}
engine:
  lanes: 2
  threads-per-lane: 1
  rollout-lanes: 2
  threads-per-rollout-lane: 1
  shards: 2
  slots: 256
  micro-batch-tokens: 8192
  gradient-checkpointing: false
  head-chunk-tokens: 8192
  precision: float32
  component-timeout-seconds: 10
checkpoints: {keep-last: 2, keep-rollouts: 20}
scheduled: {type: series, new-data: {settle-minutes: 0}, min-problems: 100, max-minutes: 10}
phases:
  - type: sft
    name: warm-up
    steps: 300
    batch-size: 512
    optimizer: {learning-rate: 4e-3, beta2: 0.95, weight-decay: 0.01, schedule: {shape: constant, final-fraction: 1}}
    evaluate-every: 100
  - type: grpo
    steps: 30
    problems: 256
    sampler: {settings: {max-tokens: 5}}
    mini-batches: 4
    objective: {clip-high: 0.28}
    optimizer: {beta2: 0.95, weight-decay: 0.01, schedule: {shape: linear, warm-up: 5}}
    evaluate-every: 5
