package org.waggle.common.warning;

/** Warnings about a model's files and settings. */
public enum ModelWarning implements WarningKind {
    ;

    private final String explanation;

    ModelWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }
}
