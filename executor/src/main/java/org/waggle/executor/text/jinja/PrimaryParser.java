package org.waggle.executor.text.jinja;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.waggle.executor.text.jinja.Token.Kind;

/** Parses primary expressions: names, numbers, strings and bracketed expressions. */
record PrimaryParser(TokenStream tokens, ExpressionParser expressions) {

    Expression primary() {
        Token token = tokens.next();
        return switch (token.kind()) {
            case NAME -> name(token.text());
            case STRING -> Literals.constant(text(token.text()));
            case INTEGER -> Literals.constant(integer(token.text()));
            case FLOAT -> Literals.constant(Double.parseDouble(token.text().replace("_", "")));
            case OPERATOR -> bracketed(token);
            default -> throw TemplateFailure.of("line %d: %s where a value was expected", token.line(), token.shown());
        };
    }

    private static Expression name(String name) {
        return switch (name) {
            case "true", "True" -> Literals.constant(true);
            case "false", "False" -> Literals.constant(false);
            case "none", "None" -> Literals.constant(NoneValue.NONE);
            default -> Literals.variable(name);
        };
    }

    /** Concatenates adjacent string literals. */
    private String text(String first) {
        StringBuilder all = new StringBuilder(first);
        while (tokens.is(Kind.STRING)) {
            all.append(tokens.next().text());
        }
        return all.toString();
    }

    private Long integer(String digits) {
        try {
            return Long.parseLong(digits.replace("_", ""));
        } catch (NumberFormatException e) {
            throw tokens.failure("integer overflow (more than 64 bits)");
        }
    }

    private Expression bracketed(Token token) {
        return switch (token.text()) {
            case "(" -> parenthesised();
            case "[" -> Literals.list(upTo("]", expressions::expression));
            case "{" -> map();
            default -> throw TemplateFailure.of("line %d: %s where a value was expected", token.line(), token.shown());
        };
    }

    private Expression parenthesised() {
        if (tokens.skipOperator(")")) {
            return Literals.tuple(List.of());
        }
        Expression value = expressions.tuple(expressions::expression);
        tokens.expectOperator(")");
        return value;
    }

    private Expression map() {
        List<Expression> keys = new ArrayList<>();
        List<Expression> values = upTo("}", () -> {
            keys.add(expressions.expression());
            tokens.expectOperator(":");
            return expressions.expression();
        });
        return Literals.map(keys, values);
    }

    private List<Expression> upTo(String end, Supplier<Expression> item) {
        List<Expression> items = new ArrayList<>();
        while (!tokens.skipOperator(end)) {
            items.add(item.get());
            if (!tokens.isOperator(end)) {
                tokens.expectOperator(",");
            }
        }
        return items;
    }
}
