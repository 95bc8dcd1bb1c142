package org.waggle.common.warning;

/** Warnings about table folders, and about the new data of a series. */
public enum TableWarning implements WarningKind {
    SKIPPED_NEW_DATA(
            "A series found rows or files that no run will read. The message says which, and how to include them.");

    private final String explanation;

    TableWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }

    @Override
    public boolean isFault() {
        return this == SKIPPED_NEW_DATA;
    }
}
