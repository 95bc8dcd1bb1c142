# What methods need around them in EveryMethodIT; one that is not named here runs alone.
#   before: earlier phases    keys: of the method's own phase    after: later phases    recipe: top-level keys
# The last phase is the one whose loss is observed.
sample:
  after: [{type: self-rewarding}]
score:
  keys: {task: PAIRS}
  after: [{type: dpo, task: {type: query, sql: SELECT * FROM rollout_pairs}}]
self-rewarding: &sampled
  before: [{type: sample}]
tulu-dpo: *sampled
attribute-reward-model:
  keys:
    task:
      <<: RATED
      columns: {messages: prompt, completion: completion, helpfulness: helpfulness, verbosity: verbosity}
temporal-self-rewarding: *sampled
distillation:
  keys: {reference: {model: RANDOM_TEACHER}}
gui-g1:
  recipe: {rewards: {main: alternating, difficulty: {type: random, probability: 1}}}
directional:
  recipe:
    task: {type: directional, task: PROMPTS, rewards: [main, other]}
    rewards: {main: alternating, other: random}

upo:
  recipe: &with-reward-model {models: {policy: MODEL, scorer: MODEL}, task: PAIRS}
  before:
    - &heads {type: reward-model, model: scorer, steps: 8, objective: {heads: 8}, optimizer: {learning-rate: 0.03}}
    - {type: sample, model: policy, rewards: &learned {learned: {type: model, model: scorer}}}
  keys: {model: policy}
active-reward-model:
  recipe: *with-reward-model
  before: [*heads, {type: score, model: policy, rewards: *learned}]
  keys: {model: scorer}
meta-rm:
  recipe: *with-reward-model
  before: [{type: score, model: policy}, {type: sample, model: policy}]
  keys: {model: scorer}
polar:
  recipe: *with-reward-model
  before: [{type: grpo, model: policy}, {type: sample, model: policy}]
  keys: {model: scorer}
spark-stepwise:
  recipe: *with-reward-model
  before: [{type: sample, model: policy, rewards: {votes: alternating}}]
  keys: {model: scorer}

# The tiny model writes no verdicts, so the methods that train an LLM judge by reinforcement get another reward.
master-rm:
  keys: {task: {task: LABELLED, judge: &judge {type: judge, model: MODEL, question: "Is it right?"}}}
spct:
  keys:
    task: {task: PAIRS, judge: {type: judge, model: MODEL, question: "How good is it?", verdict: grade, compares: true}}
    rewards: &right {right: alternating}
spark-coevo:
  before: [{type: sample}]
  keys: {task: {judge: *judge}, rewards: *right}
spark-pairwise:
  before: [{type: sample}]
  keys: {task: {judge: {<<: *judge, compares: true}}, rewards: *right}
spark-reflect:
  before: [{type: sample}]
rescore:
  before: [{type: sample}]
  after: [{type: temporal-self-rewarding}]
judge-sft:
  before: &critiqued
    - {type: score, model: policy, task: LABELLED, rewards: {teacher: {type: critiques, judge: {<<: *judge, server: SERVER}}}}
meta-reward-model:
  recipe: *with-reward-model
  before: *critiqued
  keys: {model: scorer}
unified-reward-think:
  before: [{type: sample, task: {type: judgements, task: LABELLED, judge: *judge}, rewards: *right}]
  keys: {rewards: *right}

multi-turn: &episodes
  recipe: {environment: counter}
rdd:
  <<: *episodes
  # The first step has no bonus, and the counter pays all one-digit replies alike.
  keys:
    steps: 2
    rewards: {extrinsic: alternating, intrinsic: rdd}
oni:
  <<: *episodes
  # The second step calls the annotator.
  keys:
    steps: 2
    rewards: {extrinsic: environment, intrinsic: {type: oni, annotator: {sampling: {max-tokens: 4}}}}
g-ra:
  recipe: {environment: counter, rewards: {outcome: alternating, brevity: environment}}
eef-explore:
  <<: *episodes
  after: [{type: eef}]
eef:
  <<: *episodes
  before: [{type: eef-explore}]

vas:
  recipe: {models: {policy: MODEL, scorer: MODEL}}
  before: [{type: sample, model: policy}]
  keys: {model: scorer}
rere:
  keys: {allocator: 4, sampler: {labels: ["1", "2", "3", "4", "5"]}}
econ-prover-switch:
  before: [{type: sample, sampler: {type: econ-prover, prefixes: ["1", "2 "], shown: true}}]
econ-prover-heads:
  before: [{type: sample}]
