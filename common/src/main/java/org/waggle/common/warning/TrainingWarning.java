package org.waggle.common.warning;

/** Warnings about rewards, and about the metrics of training steps. */
public enum TrainingWarning implements WarningKind {
    CONSTANT_REWARD(
            "A reward channel gave every completion the same score for several steps, so it teaches nothing. Read the completions that the run printed after its first step, and try them with `waggle reward`. If the reward reads them correctly, the task is too hard or too easy for the model."),
    REWARDED_TRUNCATION(
            "A verifier gives its full score to many completions that were cut off at the length limit, so the model is rewarded for not stopping. Raise `max-tokens`, set a stop string, gate the reward on `finished`, or use the advantage `mask-truncated`."),
    REMOVED_SPECIAL_TOKENS(
            "The model writes special tokens inside its completions, and decoding removes them before the rewards see the text. If a reward looks for them, or needs them to tell the answer from the reasoning, set `special` to `false` for them in the model's `tokenizer.json` and `tokenizer_config.json`, or read `completion_ids` in the reward."),
    CLOSING_TAG_CUT(
            "A stop string such as `</answer>` is cut from the text that rewards receive, and a reward paid no completion of the first step. If it looks for the closing tag, remove the stop string, or let it accept the open tag."),
    ALL_TRUNCATED(
            "No completion or episode of a step ended by itself. Raise `max-tokens` or the episode's limits, or teach the model to stop with SFT."),
    EQUAL_REWARDS(
            "The completions of each prompt all got the same reward, so none has an advantage. Use easier or harder prompts, or larger groups."),
    NOTHING_SELECTED(
            "The selector rejected every completion of a step, which therefore made no update. Check that the rewards can meet its conditions."),
    DROPPED_COMPLETIONS(
            "Completions were left out of training because a reward failed on them or none applied. The rollouts table has the reasons in `extra['reward_failure']`."),
    DROPPED_EVALUATION_COMPLETIONS(
            "An evaluator left out completions on which a reward failed, so its score may be biased. Set `failed-rewards: stop` to see the error."),
    SKIPPED_VALIDATION_ROWS(
            "The validation loss leaves out held-out rows that the phase could not train on, because they are incomplete or too long."),
    ZERO_GRADIENT(
            "The loss and the gradient are both 0, so the model does not learn. Check the advantage, the objective and the loss mask."),
    GRADIENT_EXPLOSION(
            "The gradient norm is not finite, or far above its recent median. Lower the learning rate or `clip-norm`, and check the rewards for extreme values."),
    ENTROPY_COLLAPSE(
            "The completions lost their diversity before the task was solved. Lower the learning rate, add a KL penalty or raise the temperature."),
    OVERFITTING(
            "The validation loss rises while the training loss falls. Train for fewer steps, add data, or keep the best checkpoint with `checkpoints.best: loss`."),
    INACTIVE_COMPONENT(
            "A metric shows that a component of the method has no effect. The message names the metric and the setting to change."),
    FAILING_TOOL(
            "Nearly all recent calls of a tool failed or were malformed, so the policy trains on error messages. Read the calls in the view `turns`, or try the tool with `waggle play`."),
    CONSTANT_TOOL(
            "A tool gave the same result to nearly all calls, whatever their arguments. Unless it only confirms an action, it probably returns an error as a normal result."),
    TRUNCATED_OBSERVATIONS(
            "Results of tools or of the environment were cut. Raise `episodes.max-observation-tokens` and `max-tokens`, or return shorter results."),
    TRL_REASONING_IN_CONTENT(
            "A reward function gets the reasoning inside a message's content, where TRL separates it. Set `rewards.NAME.messages: trl`."),
    TRL_LIST_RESULTS(
            "A reward function gets a tool's list as text, where TRL passes the list. Set `rewards.NAME.messages: trl`."),
    TRL_CALL_ORDER(
            "Tools ran in the order of their calls, where TRL runs async tools last. Set `environment.async-calls: last`."),
    TRL_MODULE_STATE(
            "A tool changes a global variable, of which each worker process has a copy. Keep the state in an environment class, or set `environment.workers: 1`."),
    REWARD_KEEPS_STATE(
            "A reward function on the executors changes a variable, such as a list or a counter. Each executor has its own copy, which the script never sees and a resumed run starts anew. Run it [in the script](../guides/rewards.md#in-the-script), or record values with `log_extra`."),
    TRL_MALFORMED_CALLS(
            "An episode went on after a malformed tool call, where TRL ends it. Set `episodes.malformed-calls: end`."),
    TRL_CONTROL_TOKENS(
            "An observation or an episode's prompt contains the text of a control token. Waggle encodes it as ordinary text, and TRL as the token. Remove it at its source."),
    TRL_MAX_TURNS(
            "An episode was still calling tools at `episodes.max-turns`, where TRL has no limit by default. Raise the limit."),
    TRACKER_FAILURE(
            "An experiment tracker did not receive some of the run's events. Training is not affected, and the message says how to send them later.");

    private final String explanation;

    TrainingWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }
}
