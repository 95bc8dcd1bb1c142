package org.waggle.executor.engine;

/** The token at which a reward model is trained and scored. */
public enum ScoredToken {
    /** The last non-padding token of the rendered conversation, as in transformers and TRL. */
    LAST("last"),
    /** The token that ends the completion. */
    END_OF_TURN("end-of-turn");

    private final String stored;

    ScoredToken(String stored) {
        this.stored = stored;
    }

    /** Returns the name used in files. */
    public String stored() {
        return stored;
    }
}
