package org.waggle.common.recipe;

/** How a prompt and its completion are passed to an encoder reward model, such as BERT. */
public enum EncoderInput {
    /** The format that Waggle trained the model with; for other models, the text pair. */
    AUTO,
    /** The tokenizer's text pair, with token type ids. If one text is empty, the other alone. */
    PAIR,
    /** One text: the prompt followed by the completion. */
    JOINED,
    /** The completion alone. */
    COMPLETION
}
