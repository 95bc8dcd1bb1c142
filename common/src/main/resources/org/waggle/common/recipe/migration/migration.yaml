# What RecipeMigration does to a stored recipe. A component is named AXIS.TYPE, and a section by its record.

# The value of a key in the runs that did not store it. A key needs a row only if that is not its default.
# AbsentKeysTest fails until the row exists.
old-values:
  advantage.gae.normalized-returns: false
  checkpoint.result: last
  engine.state-replicas: "2"
  environment.gym.workers: 1
  environment.mcp.server-failures: none
  environment.openenv.offer-tools: false
  environment.openenv.server-failures: none
  environment.sql.engine: duckdb
  environment.trl.workers: 1
  exchange.meet.length-factor: 1
  exchange.share.length-factor: 1
  objective.actor-critic.value-bias: false
  objective.actor-critic.value-learning-rate: 0
  objective.kto.balanced: false
  prompt.chat.tool-format: template-json
  recipe.episodes: {max-turns: 10, max-turn-tokens: 0, max-observation-tokens: 256, max-prompt-tokens: 2048}
  recipe.validation: {loss: never}
  reward.code.grading: strict
  reward.exact-match.any-listed: false
  reward.exact-match.normalize: false
  reward.exact-match.unfinished-reasoning: score
  reward.format-tags.unfinished-reasoning: score
  reward.grounding.unfinished-reasoning: score
  reward.instruction-following.unfinished-reasoning: score
  reward.json-schema.unfinished-reasoning: score
  reward.judge.concurrency: 16
  reward.math.unfinished-reasoning: score
  reward.numeric.unfinished-reasoning: score
  reward.rdd.gamma: 0
  reward.reasoning-gym.unfinished-reasoning: score
  reward.regex.unfinished-reasoning: score
  reward.single-answer.unfinished-reasoning: score
  reward.sql-result.engine: duckdb
  reward.sql-result.unfinished-reasoning: score
  reward.tool-calls.unfinished-reasoning: score
  reward.trl.messages: text
  reward.verdict.unfinished-reasoning: score
  sampler.self-evaluation-examples.min-tie-reward: -1e300
  scheduled.series.replay: 0
  selector.above-threshold.graders: []
  selector.above-threshold.verifiers: []
  selector.best-of-group.graders: []
  selector.best-of-group.verifiers: []
  task.dataset.label-type: ""
  task.query.whole-only: false
  task.table.label-type: ""
  tracker.tensorboard.samples: true
  validation.before-training: never
  validation.max-cut-reasoning: 1

# Edits, which apply in this order before the absent keys are filled in.
#   in      the component or section
#   before  the first format that does not need the edit; without it, all do
#   if      keys that must each be absent or have this value
#   drop    a key to remove
#   set     keys to set, which may include the type
#   note    what a resume tells the user, unless the dropped key had the value of `today`
changes:
  - {in: engine, before: 1, drop: decoding-weights}
  - in: validation
    before: 1
    drop: inherit-limits
    today: true
    note: "validation.inherit-limits is retired: the run's model now generates with the max-tokens and stop of training"
  - in: composer.directional
    before: 1
    drop: allow-empty
    today: false
    note: "allow-empty is retired: the composer directional now ranks blank completions last"
  - in: reward.instruction-following
    before: 1
    drop: allow-empty
    today: false
    note: "allow-empty is retired: the reward instruction-following now scores a blank answer 0"
  - in: sampler.dts
    before: 1
    drop: standardize
    today: true
    note: "standardize is retired: a search of dts now explores in standard deviations of its tree's rewards"
  - &last-step
    in: sampler.sde
    before: 1
    if: {step-weights: equal-with-last}
    set: {step-weights: equal}
    note: "step-weights: equal-with-last is retired: the run continues with equal, which does not train the last step"
  - {<<: *last-step, in: sampler.branching}
  # Without a database of its own, this reward never used its limits, and it accepts only today's defaults.
  - {in: reward.sql-result, before: 1, if: {tables: [], databases: [], url: ""}, drop: limits}
