package org.waggle.executor.score.reward.math;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/** A cursor over tokens, which also limits the parser's recursion depth. */
final class MathTokenStream {
    private static final int MAX_DEPTH = 100;
    private static final String END = "";

    private final List<String> tokens;
    private int next;
    private int depth;

    /** Wraps a list of tokens, which it may modify. */
    MathTokenStream(List<String> tokens) {
        this.tokens = tokens;
    }

    /** The next token; empty at the end. */
    String peek() {
        return next < tokens.size() ? tokens.get(next) : END;
    }

    /** Consumes and returns the next token; throws at the end. */
    String take() {
        String token = peek();
        check(!token.equals(END));
        next++;
        return token;
    }

    /** Consumes the next token if it matches. */
    boolean skip(String token) {
        boolean isNext = peek().equals(token);
        next += isNext ? 1 : 0;
        return isNext;
    }

    /** Consumes the first digit of a multi-digit number, as LaTeX does for an argument without braces. */
    Optional<BigDecimal> takeDigit() {
        String token = peek();
        if (token.length() < 2 || !Character.isDigit(token.charAt(0))) {
            return Optional.empty();
        }
        tokens.set(next, token.substring(1));
        return Optional.of(new BigDecimal(token.substring(0, 1)));
    }

    void require(String token) {
        check(skip(token));
    }

    void requireEnd() {
        check(next >= tokens.size());
    }

    /** Increments the recursion depth; throws if it exceeds the limit. */
    void deeper() {
        check(++depth <= MAX_DEPTH);
    }

    void higher() {
        depth--;
    }

    static void check(boolean isReadable) {
        if (!isReadable) {
            throw unreadable();
        }
    }

    static RuntimeException unreadable() {
        return new UnreadableException();
    }

    /** Signals a parse failure. It never leaves this package, so it has no stack trace. */
    static final class UnreadableException extends RuntimeException {
        private UnreadableException() {
            super("", null, false, false);
        }
    }
}
