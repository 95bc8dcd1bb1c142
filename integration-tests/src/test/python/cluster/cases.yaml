# Recipes that together use every key with @Resource. Each replaces top-level keys of `defaults`. Paths are relative to
# the driver's working folder, which executors cannot see; inputs.py writes the files.
#
# A case expects at least one of:
#   local        the same rollouts and final state as in one process
#   rewards      the values that every completion gets
#   observation  a word in every tool result
defaults:
  seed: 1
  models: {policy: ../shared/models/calls}
  task: {path: ../shared/train-*.jsonl, held-out: 0}
  rewards: {luck: random}
  evaluators: {}
  engine: {lanes: 2, rollout-lanes: 2, shards: 2, threads-per-lane: 1, threads-per-rollout-lane: 1, precision: float32}
  phases: [{type: grpo, steps: 1, problems: 2, allocator: 2, sampler: {settings: {max-tokens: 200}}}]

cases:
  text:
    local: true
    recipe:
      models: {policy: acme/base}
      task:
        path: ../shared/train-*.jsonl
        held-out: {type: files, path: ../shared/held-out.jsonl}
        decontaminate: {type: n-grams, benchmarks: ../shared/benchmark.jsonl}
      rewards:
        plain: {type: python, file: plain.py}
        stored: {type: trl, file: stored.py}
        model: {type: model, model: ../shared/models/one-label}
        value: {type: value, model: acme/one-label}
        judge: {type: judge, model: ../shared/models/approves, question: "Right?", precision: float32, sampling: {max-tokens: 4}}
      evaluators: {plain: {type: mean-score, channel: plain, problems: 4, samples: 1, sampling: {max-tokens: 4}}}
      phases: [{type: grpo, steps: 2, problems: 4, allocator: 2, sampler: {settings: {max-tokens: 4}}}]
    rewards: {plain: 83, stored: 42, judge: 1}

  distillation:
    local: true
    recipe:
      task: {path: ../shared/train-*.jsonl, held-out: {type: files, path: ../shared/held-out.jsonl}}
      models: {policy: ../shared/models/base}
      rewards: {}
      phases:
        - {type: distillation, steps: 2, problems: 4, reference: {model: acme/base, quantization: fp4}, sampler: {settings: {max-tokens: 4}}}

  sql-rewards:
    recipe:
      models: {policy: ../shared/models/counts}
      rewards:
        tables: {type: sql-result, tables: [../shared/sales]}
        databases: {type: sql-result, databases: [databases]}
    rewards: {tables: 1, databases: 1}

  sql-tables:
    recipe: {environment: {type: sql, tables: [../shared/sales]}, episodes: {max-turns: 2}}
    observation: "100"

  sql-databases:
    recipe: {environment: {type: sql, databases: [databases]}, episodes: {max-turns: 2}}
    observation: "100"

  tools:
    recipe: {environment: {type: trl, file: stored.py, tools: [query]}, episodes: {max-turns: 2}}
    observation: "42"

  mcp:
    recipe: {environment: {type: mcp, command: [python3, server.py, number.txt]}, episodes: {max-turns: 2}}
    observation: "41"

  gym:
    recipe: {environment: {type: gym, file: stored.py, factory: Game}, rewards: {game: environment}}
    rewards: {game: 42}

  images:
    local: true
    recipe:
      models: {policy: {type: from-config, path: digits}}
      task: {type: image-folder, path: ../shared/images}
      rewards:
        clip: {type: clip, model: acme/clip, image-weight: 0.5}
        classifier: {type: image-classifier, model: ../shared/models/resnet, labels: ["1"]}
      phases:
        - {type: sft, steps: 1, batch-size: 2}
        - {type: flow-grpo, steps: 1, problems: 2, allocator: 2, sampler: {steps: 3}}

  swarm:
    local: true
    recipe:
      models: {policy: ../shared/models/base}
      exchange: {type: meet, path: ../shared/meeting, swarm: test, identity: key.pem, trust: {type: listed, path: peers.txt}}
      phases: [{type: grpo, steps: 1, problems: 2, allocator: 2, sampler: {settings: {max-tokens: 4}}}]

  simulator:
    local: true
    recipe:
      job: {type: barfi, steps: 1, episodes: 4, environment: {type: python, file: stored.py, function: Walk, max-steps: 3}}

  black-box:
    local: true
    recipe:
      job: {type: nap, steps: 1, function: stored.py, dimensions: 1, source-tasks: 2, target-tasks: 2, candidates: 4, budget: 2,
        model: {width: 8, layers: 1}, training: {episodes: 2}}
