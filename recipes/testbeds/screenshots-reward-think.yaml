# No full run is on record. UnifiedReward-Think (arXiv:2505.03318) on drawn screenshots: SmolVLM judges which of two
# replies names a button's color. Its cold start is reasoning from a template, in place of a teacher's. It then trains
# on its own correct reasoning, and with GRPO on the pairs that it misjudged. held-out/pass@1 is its accuracy; guessing
# gives 0.5.
#
#   ./waggle train recipes/testbeds/screenshots-reward-think.yaml
models:
  judge:
    path: HuggingFaceTB/SmolVLM-256M-Instruct
    adapter: {type: lora, rank: 16, alpha: 32}
    images: {splitting: false, longest-edge: 256, tile-size: 256}
task:
  type: judgements
  task: {type: screenshots, asks: color, width: 256, height: 256}
  judge: {type: judge, model: judge, question: "Which reply is correct?", shows-answer: false, compares: true,
    reasoning: think, verdict: &grade {type: grade, from: 0, to: 1}}
rewards: &rewards {right: {type: verdict, form: *grade}, format: format-tags}
evaluators: {held-out: {type: pass-at-k, problems: 64, samples: 2, channel: right, sampling: {max-tokens: 32}}}
checkpoints: {best: ""}
phases:
  # Lists the judge's prompts with their verdicts. Without the reward right, the last phase does not read them.
  - {type: score, steps: 1, name: pairs, problems: 240, rewards: {format: format-tags}}
  - &sft
    type: sft
    name: cold-start
    steps: 30
    batch-size: 8
    optimizer: {learning-rate: 5e-4, schedule: {warm-up: 10}}
    evaluate-every: 0
    task:
      type: query
      sql: |-
        SELECT prompt, chat, concat('<think>The button is ',
          regexp_extract(prompt, if(answer = '1, 0', r'Reply 1:\s(\w+)', r'Reply 2:\s(\w+)')),
          '.</think><answer>', answer, '</answer>') AS completion
        FROM rollouts
        ORDER BY prompt, chat
  - {type: sample, name: sample, problems: 96, allocator: 2, sampler: &long {settings: {max-tokens: 32}}}
  - <<: *sft
    name: rejection
    steps: 10
    task: {type: query, sql: "SELECT prompt, chat, completion FROM rollouts WHERE reward = 2 ORDER BY 1, 2, 3"}
  - {type: unified-reward-think, name: rl, steps: 10, problems: 4, rewards: *rewards, sampler: *long,
      optimizer: {learning-rate: 1e-4, schedule: {warm-up: 10}}, evaluate-every: 0}
