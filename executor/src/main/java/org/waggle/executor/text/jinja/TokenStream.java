package org.waggle.executor.text.jinja;

import java.util.List;
import org.waggle.executor.text.jinja.Token.Kind;

/** The parsers' cursor over a template's tokens. */
final class TokenStream {
    private static final int MAX_DEPTH = 200;

    private final List<Token> tokens;
    private int index;
    private int depth;

    TokenStream(List<Token> tokens) {
        this.tokens = tokens;
    }

    Token current() {
        return tokens.get(index);
    }

    Token following() {
        return tokens.get(Math.min(index + 1, tokens.size() - 1));
    }

    Token next() {
        Token token = current();
        index = Math.min(index + 1, tokens.size() - 1);
        return token;
    }

    boolean is(Kind kind) {
        return current().kind() == kind;
    }

    boolean isOperator(String text) {
        return current().is(Kind.OPERATOR, text);
    }

    boolean isName(String text) {
        return current().is(Kind.NAME, text);
    }

    boolean skipOperator(String text) {
        return isOperator(text) && next() != null;
    }

    boolean skipName(String text) {
        return isName(text) && next() != null;
    }

    void expectOperator(String text) {
        if (!skipOperator(text)) {
            throw unexpected("'" + text + "'");
        }
    }

    void expectName(String text) {
        if (!skipName(text)) {
            throw unexpected("'" + text + "'");
        }
    }

    Token expect(Kind kind, String wanted) {
        if (!is(kind)) {
            throw unexpected(wanted);
        }
        return next();
    }

    /** Enters a nested construct and enforces the depth limit; pair it with {@link #leave}. */
    void enter() {
        if (++depth > MAX_DEPTH) {
            throw failure("it nests more than " + MAX_DEPTH + " deep");
        }
    }

    void leave() {
        depth--;
    }

    TemplateFailure unexpected(String wanted) {
        return failure("%s where %s was expected".formatted(current().shown(), wanted));
    }

    TemplateFailure failure(String what) {
        return TemplateFailure.of("line %d: %s", current().line(), what);
    }
}
