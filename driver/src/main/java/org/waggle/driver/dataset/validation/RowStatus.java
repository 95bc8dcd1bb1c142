package org.waggle.driver.dataset.validation;

/** A dataset row's status: the split it belongs to, or why it was dropped. */
public enum RowStatus {
    /** The row belongs to the training split. */
    TRAIN("to train on"),
    /** The row belongs to the held-out split. */
    HELD_OUT("held out"),
    /** A training problem whose completion is labelled as bad, in a recipe with an SFT phase. */
    NEGATIVE("labelled as bad and skipped by SFT"),
    /** A row that a column marks for validation, until {@link RowSplit} holds it out. */
    VALIDATION("left out as validation rows"),
    /** A row that a column marks for testing, beside rows for validation. */
    TEST("left out as test rows"),
    /** A tied pair, or one with an empty completion. */
    NO_PREFERENCE("dropped as tied or empty pairs"),
    /** A row to imitate whose completion is empty text. */
    EMPTY_COMPLETION("dropped for an empty completion"),

    /** A repeat of another row. Only stored snapshots count such rows. */
    DUPLICATE("dropped as duplicates"),
    /** A training row whose question is also in the held-out set. */
    IN_HELD_OUT("dropped as held out elsewhere"),
    /** The row leaks too much of a held-out question. */
    CONTAMINATED("dropped as contaminated"),
    /** The row exceeds the token limit. */
    TOO_LONG("dropped as too long"),
    /** None of the row's tokens counts in the loss, usually after truncation. */
    UNTRAINED("dropped with no token left to train on"),
    /** The row is malformed or lacks a required value. */
    INVALID("dropped as invalid");

    private final String text;

    RowStatus(String text) {
        this.text = text;
    }

    /** Returns the description shown to users. */
    public String text() {
        return text;
    }

    /** Returns whether rows with this status are stored in the snapshot. */
    public boolean isKept() {
        return this == TRAIN || this == HELD_OUT || this == NEGATIVE;
    }
}
