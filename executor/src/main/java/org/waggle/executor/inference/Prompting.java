package org.waggle.executor.inference;

/** The prompt format of a model that a reward loads. */
public enum Prompting {
    /** The format that it was trained with, else its chat template if it has one. */
    AUTO,
    /** The model's chat template. */
    CHAT,
    /** The prompt and completion as plain text. */
    PLAIN
}
