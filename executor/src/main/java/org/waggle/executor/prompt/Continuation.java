package org.waggle.executor.prompt;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Tokenizes text that follows other text. On its own it would count as the start of a document, where SentencePiece
 * tokenizers, such as Mistral's and Phi-3's, insert a space.
 */
final class Continuation {
    /** Number of preceding characters that are tokenized as context; enough to hold a special token. */
    private static final int CONTEXT = 64;

    private Continuation() {}

    /** Returns the token ids of a whole text, which may have {@link Escapes}. */
    static int[] encode(Tokenizer tokenizer, String text) {
        return encode(tokenizer, text, 0, text.length());
    }

    /**
     * Returns the token ids of {@code text[begin, end)}. No token spans {@code begin}, as in generation, or the mark of
     * {@link Escapes}.
     */
    static int[] encode(Tokenizer tokenizer, String text, int begin, int end) {
        IntStream.Builder tokens = IntStream.builder();
        int from = begin;
        for (String piece : text.substring(begin, end).split(Escapes.MARK, -1)) {
            IntStream.of(piece(tokenizer, text, from, from + piece.length())).forEach(tokens);
            from += piece.length() + Escapes.MARK.length();
        }
        return tokens.build().toArray();
    }

    private static int[] piece(Tokenizer tokenizer, String text, int begin, int end) {
        String piece = text.substring(begin, end);
        if (begin == 0) {
            return tokenizer.encode(piece);
        }
        int from = Math.max(0, begin - CONTEXT);
        String context = text.substring(Character.isLowSurrogate(text.charAt(from)) ? from + 1 : from, begin);
        return after(tokenizer, Escapes.removed(context), piece)
                .or(() -> after(tokenizer, "\n", piece))
                .orElseGet(() -> tokenizer.encode(piece));
    }

    /**
     * Returns the tokens of {@code piece} when it follows {@code context}; empty if the piece changes the context's
     * tokens, or the vocabulary lacks a character.
     */
    private static Optional<int[]> after(Tokenizer tokenizer, String context, String piece) {
        try {
            int[] before = tokenizer.encode(context);
            int[] both = tokenizer.encode(context + piece);
            int count = before.length;
            return both.length >= count && Arrays.equals(before, 0, count, both, 0, count)
                    ? Optional.of(Arrays.copyOfRange(both, count, both.length))
                    : Optional.empty();
        } catch (RunException e) {
            // If the piece has that character, encoding it alone reports it without quoting the context.
            return Optional.empty();
        }
    }
}
