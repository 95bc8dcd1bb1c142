package org.waggle.executor.text.tokenizer;

/**
 * A tokenized segment of a conversation.
 *
 * @param tokens token ids, [tokens]
 * @param said true for completion tokens, false for context
 */
public record Passage(int[] tokens, boolean said) {}
