package org.waggle.executor.score.reward.math;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.waggle.executor.score.reward.math.MathExpression.Call;
import org.waggle.executor.score.reward.math.MathExpression.Items;
import org.waggle.executor.score.reward.math.MathExpression.Literal;
import org.waggle.executor.score.reward.math.MathExpression.Relation;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/**
 * A recursive descent parser for lists, relations, unions, sums, products and powers. {@link ValueParser} parses the
 * operands.
 */
final class MathParser {
    private static final int LONGEST = 1000;
    private static final Set<String> RELATIONS = Set.of("=", "≠", "<", "≤", ">", "≥");
    private static final Set<String> SIGNS = Set.of("+", "-", "\\pm", "\\mp");
    private static final Set<String> ENDS = Set.of(
            ")",
            "]",
            "}",
            "\\}",
            "|",
            "\\rfloor",
            "\\rceil",
            ",",
            ";",
            "&",
            "\\\\",
            "+",
            "-",
            "\\pm",
            "\\mp",
            "\\cup",
            "\\in",
            "*",
            "/",
            ":");
    /**
     * The ≈ token. It is skipped at the start, dropped with its right side after another relation, and otherwise
     * treated as "=".
     */
    private static final String APPROXIMATELY = "\\approx";

    private static final Set<String> SEPARATORS =
            Set.of(",", ";", "\\text{and}", "\\text{or}", "\\text{,and}", "\\text{,or}");

    private final MathTokenStream tokens;
    private final ValueParser values;

    private MathParser(MathTokenStream tokens) {
        this.tokens = tokens;
        this.values = new ValueParser(tokens, this);
    }

    /** Parses a text; empty if it is not supported math. */
    static Optional<MathExpression> parse(String text) {
        if (text.length() > LONGEST) {
            return Optional.empty();
        }
        try {
            MathTokenStream tokens = new MathTokenStream(MathLexer.tokens(text));
            MathExpression all = new MathParser(tokens).list(Items.LIST);
            tokens.requireEnd();
            return Optional.of(all);
        } catch (MathTokenStream.UnreadableException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Parses comma-separated values. A single value is returned unwrapped, unless it is in a set. */
    MathExpression list(String brackets) {
        List<MathExpression> items = new ArrayList<>();
        items.add(relation());
        while (isSeparatorAhead()) {
            tokens.take();
            if (!isSeparatorAhead()) {
                items.add(relation());
            }
        }
        return items.size() == 1 && !brackets.equals(Items.SET) ? items.get(0) : new Items(brackets, items);
    }

    /** Returns whether the next token is a comma, a semicolon, "and" or "or". */
    private boolean isSeparatorAhead() {
        return SEPARATORS.contains(tokens.peek().replaceAll("\\s", ""));
    }

    MathExpression relation() {
        List<MathExpression> sides = new ArrayList<>();
        List<String> signs = new ArrayList<>();
        tokens.skip(APPROXIMATELY);
        sides.add(union());
        while (RELATIONS.contains(tokens.peek()) || tokens.peek().equals(APPROXIMATELY)) {
            String sign = tokens.take();
            MathExpression side = union();
            if (!sign.equals(APPROXIMATELY)) {
                signs.add(sign);
                sides.add(side);
            } else if (signs.isEmpty()) {
                signs.add("=");
                sides.add(side);
            }
        }
        if (signs.isEmpty() && tokens.skip("\\in")) {
            return union();
        }
        return signs.isEmpty() ? sides.get(0) : new Relation(sides, signs);
    }

    private MathExpression union() {
        List<MathExpression> parts = new ArrayList<>(List.of(sum()));
        while (tokens.skip("\\cup")) {
            parts.add(sum());
        }
        return parts.size() == 1 ? parts.get(0) : new Call("union", parts);
    }

    MathExpression sum() {
        MathExpression sum = product();
        while (SIGNS.contains(tokens.peek())) {
            sum = Call.of(tokens.take(), sum, product());
        }
        return sum;
    }

    private MathExpression product() {
        MathExpression product = signed();
        while (true) {
            String token = tokens.peek();
            if (token.equals("*") || token.equals("/") || token.equals(":")) {
                String sign = tokens.take().replace(':', '/');
                MathExpression factor = signed();
                product = isUnit(factor) ? product : Call.of(sign, product, factor);
            } else if (isValueAhead()) {
                MathExpression factor = power();
                product = isUnit(factor)
                        ? Suffix.applied(product, words(factor), 0)
                        : beside(product, factor, Character.isDigit(token.charAt(0)));
            } else {
                return product;
            }
        }
    }

    /** Returns whether a factor is a unit, such as {@code \text{cm}^2}. */
    private static boolean isUnit(MathExpression factor) {
        return factor instanceof Words
                || (factor instanceof Call call
                        && call.function().equals("^")
                        && isUnit(call.arguments().get(0)))
                || (factor instanceof Call fraction
                        && fraction.function().equals("frac")
                        && fraction.arguments().stream().allMatch(MathParser::isUnit));
    }

    private static String words(MathExpression unit) {
        return unit instanceof Words words ? words.text() : "";
    }

    /** Combines adjacent values into an implicit product, or a mixed number such as {@code -1\frac{1}{2}}. */
    private MathExpression beside(MathExpression one, MathExpression other, boolean isDigit) {
        if (one instanceof Call call && call.isNegation()) {
            return Call.of("-", beside(call.arguments().get(0), other, isDigit));
        }
        if (one instanceof Literal && other instanceof Literal && isDigit) {
            return Call.of("+", one, plainFraction(other));
        }
        return Call.of(isMixed(one, other) ? "+" : "*", one, other);
    }

    /** Parses the rest of the fraction in a mixed number such as {@code 3 1/2}, given its numerator. */
    private MathExpression plainFraction(MathExpression above) {
        tokens.require("/");
        return Call.of("/", above, power());
    }

    /** Detects a mixed number such as {@code 1\frac{1}{2}}. */
    private static boolean isMixed(MathExpression whole, MathExpression part) {
        return whole instanceof Literal number
                && !number.isDecimal()
                && part instanceof Call fraction
                && fraction.function().equals("frac")
                && fraction.arguments().stream().allMatch(Literal.class::isInstance);
    }

    private boolean isValueAhead() {
        String token = tokens.peek();
        return (!isSeparatorAhead()
                        && !token.equals(APPROXIMATELY)
                        && !token.isEmpty()
                        && !token.startsWith("\\end")
                        && !RELATIONS.contains(token)
                        && !ENDS.contains(token))
                || (token.equals("|") && !values.isInBars());
    }

    MathExpression signed() {
        if (SIGNS.contains(tokens.peek())) {
            String sign = tokens.take();
            tokens.deeper();
            MathExpression value = signed();
            tokens.higher();
            return sign.equals("+") ? value : Call.of(sign, value);
        }
        return power();
    }

    private MathExpression power() {
        MathExpression base = postfixed();
        if (!tokens.skip("^")) {
            return base;
        }
        tokens.deeper();
        MathExpression exponent = tokens.peek().equals("-") ? signed() : power();
        tokens.higher();
        return Call.of("^", base, exponent);
    }

    private MathExpression postfixed() {
        MathExpression value = values.value();
        while (tokens.peek().equals("!") || tokens.peek().equals("%")) {
            value = Call.of(tokens.take(), value);
        }
        return value;
    }
}
