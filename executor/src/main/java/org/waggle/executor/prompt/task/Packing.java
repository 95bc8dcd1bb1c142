package org.waggle.executor.prompt.task;

/** How SFT rows are combined into examples of {@code max-tokens}; TRL's {@code packing_strategy}. */
public enum Packing {
    /** Each row is an example. */
    NONE,
    /** Best-fit decreasing. Long rows lose their end, and rows do not attend to each other. */
    BFD,
    /** As {@link #BFD}, but long rows are split. */
    BFD_SPLIT,
    /** Rows are concatenated and cut into sequences of equal length. */
    WRAPPED
}
