package org.waggle.executor.rollout.inference;

/** The prompt format of a model that a reward loads. */
public enum Prompting {
    /** The format that the model was trained with, else the model's chat template if there is one. */
    AUTO,
    /** The model's chat template. */
    CHAT,
    /** The prompt and completion as plain text. */
    PLAIN
}
