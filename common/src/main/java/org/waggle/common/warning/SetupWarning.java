package org.waggle.common.warning;

/** Warnings about a run's recipe, hardware and storage. */
public enum SetupWarning implements WarningKind {
    REPLACED_COMPONENT(
            "A component in one of your jars has the name of a built-in one, and is used instead. Rename yours to use both."),
    PYTORCH_PATH_OVERRIDES_INSTALL(
            "`PYTORCH_LIBRARY_PATH` names another PyTorch than the one that was just installed, and takes precedence. Unset it to use the new one."),
    EDITED_CODE(
            "A Python file was edited after the run stored its copy. The run keeps using the copy; start a new run to use the edit."),
    DAMAGED_CHECKPOINT(
            "A checkpoint is incomplete or fails its checksums, so the run resumes from an earlier one. The result is the same, but check the storage if it happens again."),
    LOST_STATE(
            "Executors were lost with all replicas of some training state, so the run repeats the steps since its latest checkpoint. The result is the same. To lose less time, set `engine.state-replicas: 2` or save checkpoints more often.");

    private final String explanation;

    SetupWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }

    @Override
    public boolean isFault() {
        return this == DAMAGED_CHECKPOINT || this == LOST_STATE;
    }
}
