package org.waggle.driver.dataset.format;

import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/** TRL's prompt-completion type. SFT trains on the completion only, not on assistant turns in the prompt. */
record PromptCompletion() implements DatasetFormat {
    private static final String SOLUTION = "solution";
    private static final String SUMMARY = "summary";

    @Override
    public String name() {
        return "prompt-completion";
    }

    /** A worked solution beside the ground truth, or the summary of a text, is the completion if there is no other. */
    @Override
    public void assign(Roles roles) {
        // Messages in a column of another name may end with the reply.
        boolean isAsked = roles.has(RowTask.PROMPT) || roles.isIn(RowTask.MESSAGES, RowTask.PROMPT);
        if (!isAsked || roles.has(RowTask.CHOSEN) || DatasetFormats.hasChoices(roles.columns())) {
            return;
        }
        Schema schema = roles.schema();
        roles.free(SOLUTION)
                .or(() -> roles.free(SUMMARY).filter(any -> !roles.has(RowTask.ANSWER)))
                .filter(column -> schema.sample(column).isTextual() && !schema.isScalar(column))
                .ifPresent(column -> roles.assign(RowTask.COMPLETION, column));
    }

    /** Returns whether the completion was detected only for SFT, so that its length must not cost RL any rows. */
    static boolean isOnlyForSft(RowTask settings) {
        String column = settings.columns().getOrDefault(RowTask.COMPLETION, "").strip();
        // A series confirms custom columns after its first run, and must read its rows alike in all runs.
        return (column.equalsIgnoreCase(SOLUTION) || column.equalsIgnoreCase(SUMMARY))
                && settings.columns().keySet().stream().allMatch(settings::isDetected);
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.has(RowTask.COMPLETION);
    }
}
