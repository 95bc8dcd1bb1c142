package org.waggle.common.recipe;

import org.waggle.common.spi.Task;

/** The kind of supervision that a phase trains on. */
public enum TrainingSignal {
    /** Target completions for supervised fine-tuning. */
    DEMONSTRATIONS,
    /** Pairs of chosen and rejected completions. */
    PREFERENCES,
    /** Completions labelled correct or incorrect. */
    LABELS,
    /** Desirable and undesirable completions for the policy: a task's labelled ones, or else its pairs taken apart. */
    FEEDBACK,
    /** Rewards for the policy's own completions, which work with any task. */
    REWARDS;

    /** Returns whether a task provides this signal. */
    public boolean isIn(Task task) {
        return switch (this) {
            case DEMONSTRATIONS -> task.hasDemonstrations();
            case PREFERENCES -> task.hasPreferences();
            case LABELS -> task.hasLabels();
            case FEEDBACK -> task.hasLabels() || task.hasPreferences();
            case REWARDS -> true;
        };
    }

    /** Returns the kind of data that this signal is read from in a task. */
    public TrainingSignal readFrom(Task task) {
        if (this != FEEDBACK) {
            return this;
        }
        return task.hasPreferences() && !task.hasLabels() ? PREFERENCES : LABELS;
    }
}
