package org.waggle.common.warning;

/** Warnings about evaluators and the validation loss. */
public enum EvaluationWarning implements WarningKind {
    ;

    private final String explanation;

    EvaluationWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }
}
