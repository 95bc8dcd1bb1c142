package org.waggle.common.warning;

/** Warnings about inputs that differ from those that a resumed run started with. */
public enum ResumeWarning implements WarningKind {
    CHANGED_DATA_IGNORED(
            "A dataset now has other rows than when the run started. A resumed run always continues with its"
                    + " snapshot. To train on the new rows, start another run, from this run's model if you like."),
    CHANGED_CODE_IGNORED("A reward, a tool or an environment was edited or replaced after the run stored its code. A "
            + "resumed run continues with the stored code. To use the new code, pass it to `waggle.resume`, or"
            + " its file to `waggle train --resume RUN --reward`."),
    CHANGED_CODE_USED("A function of a `waggle.trl` trainer, or a reward that runs in the script,"
            + " was edited after the run started. The run continues with the new code, and records from which step."
            + " To train on one reward throughout, restore it or start another run."),
    CHANGED_MODEL_IGNORED(
            "A script resumes a run that started from another model than the one that it now passes. The run"
                    + " continues from its own checkpoint. To train the other model, do not resume."),
    RESUMED_WITHOUT_COMPARISON(
            "A resumed run uses its stored data and code, but could not check whether yours are still the "
                    + "same: an earlier release started it, the rows are passed in another form, or they cannot be "
                    + "read now. If you have changed them, start another run.");

    private final String explanation;

    ResumeWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }
}
