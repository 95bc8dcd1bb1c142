package org.waggle.driver.dataset.validation;

/** What became of a row. */
public enum Fate {
    /** It is a problem of the training split. */
    TRAIN("to train on"),
    /** It is a problem of the held-out split. */
    HELD_OUT("held out"),
    /** It is a training problem whose completion is labelled as bad, in a recipe with an SFT phase. */
    NEGATIVE("labelled as bad and skipped by SFT"),
    /** It is a tied pair, or one with an empty completion. */
    NO_PREFERENCE("dropped as tied or empty pairs"),
    /** It says the same as another row. */
    DUPLICATE("dropped as duplicates"),
    /** It is among the training files, but its question is held out by other files. */
    IN_HELD_OUT("dropped as held out elsewhere"),
    /** It gives much of a held-out question away. */
    CONTAMINATED("dropped as contaminated"),
    /** It has more tokens than are allowed. */
    TOO_LONG("dropped as too long"),
    /** None of its tokens counts in the loss, usually after truncation. */
    UNTRAINED("dropped with no token left to train on"),
    /** It makes no problem. */
    INVALID("dropped as invalid");

    private final String text;

    Fate(String text) {
        this.text = text;
    }

    /** How a person is told. */
    public String text() {
        return text;
    }

    /** Whether it is a problem of the snapshot. */
    public boolean isKept() {
        return this == TRAIN || this == HELD_OUT || this == NEGATIVE;
    }
}
