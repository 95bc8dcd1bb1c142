package org.waggle.common.warning;

/** Warnings about rewards, and about the metrics of training steps. */
public enum TrainingWarning implements WarningKind {
    ;

    private final String explanation;

    TrainingWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }
}
