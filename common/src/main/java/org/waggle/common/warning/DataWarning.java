package org.waggle.common.warning;

/** Warnings about a dataset's files, columns and rows. */
public enum DataWarning implements WarningKind {
    ;

    private final String explanation;

    DataWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }
}
