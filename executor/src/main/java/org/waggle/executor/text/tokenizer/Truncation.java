package org.waggle.executor.text.tokenizer;

/** Which tokens remain of a sequence that is too long. */
public enum Truncation {
    /** Nothing is truncated. */
    NONE,
    /** The first tokens. */
    KEEP_START,
    /** The last tokens. */
    KEEP_END
}
