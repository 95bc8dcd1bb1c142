package org.waggle.executor.score.reward.math;

import com.google.re2j.Pattern;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.waggle.executor.score.reward.math.MathExpression.Call;
import org.waggle.executor.score.reward.math.MathExpression.Items;
import org.waggle.executor.score.reward.math.MathExpression.Literal;
import org.waggle.executor.score.reward.math.MathExpression.Matrix;
import org.waggle.executor.score.reward.math.MathExpression.Symbol;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/** Parses primary expressions: numbers, symbols, commands with their arguments, and bracketed expressions. */
final class ValueParser {
    private static final Set<String> FUNCTIONS = Set.of(
            "\\sin",
            "\\cos",
            "\\tan",
            "\\cot",
            "\\sec",
            "\\csc",
            "\\arcsin",
            "\\arccos",
            "\\arctan",
            "\\sinh",
            "\\cosh",
            "\\tanh",
            "\\ln",
            "\\log",
            "\\lg",
            "\\exp");

    /** Function name for a time such as {@code 3:30}, which may also be a ratio. */
    static final String CLOCK = "clock";

    /** Letters that are units inside a text command: metres, grams, seconds, hours, litres. */
    private static final Set<String> UNITS = Set.of("m", "g", "s", "h", "L");

    /** Names of number bases, starting at 2. */
    private static final List<String> BASES =
            List.of("two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve");

    private static final Pattern DIGITS = Pattern.compile("-?[0-9][0-9.,]*\\s*%?");

    private final MathTokenStream tokens;
    private final MathParser outer;
    private boolean isInBars;

    /** Creates a parser that delegates nested expressions to {@code outer}. */
    ValueParser(MathTokenStream tokens, MathParser outer) {
        this.tokens = tokens;
        this.outer = outer;
    }

    /** Returns whether the parser is inside an absolute value, which the next bar closes. */
    boolean isInBars() {
        return isInBars;
    }

    MathExpression value() {
        tokens.deeper();
        String token = tokens.take();
        MathExpression value;
        if (Character.isDigit(token.charAt(0)) || (token.startsWith(".") && token.length() > 1)) {
            value = number(token);
        } else if (token.startsWith("\\")) {
            value = command(token);
        } else if (token.equals("{")) {
            value = braced();
        } else if (token.equals("(") || token.equals("[")) {
            value = bracketed(token);
        } else if (token.equals("|")) {
            value = bars();
        } else if (Character.isLetter(token.charAt(0))) {
            value = symbol(token);
        } else {
            throw MathTokenStream.unreadable();
        }
        tokens.higher();
        return value;
    }

    /** Parses a number, a time such as {@code 3:30}, or a number with a base subscript, which becomes a symbol. */
    private MathExpression number(String token) {
        int colon = token.indexOf(':');
        if (colon > 0) {
            return Call.of(CLOCK, literal(token.substring(0, colon)), literal(token.substring(colon + 1)));
        }
        return tokens.peek().equals("_") ? symbol(token) : literal(token);
    }

    private static MathExpression literal(String token) {
        return new Literal(new BigDecimal(token), token.contains("."));
    }

    /** Parses the content of braces: a LaTeX group, or a set whose braces lack their backslashes. */
    private MathExpression braced() {
        MathExpression inside = closed(outer.list("?"), "}");
        return inside instanceof Items items && items.brackets().equals("?")
                ? new Items(Items.SET, items.items())
                : inside;
    }

    private MathExpression bracketed(String open) {
        MathExpression inside = outer.list("?");
        String close = tokens.take();
        MathTokenStream.check(close.equals(")") || close.equals("]"));
        return inside instanceof Items items ? new Items(open + close, items.items()) : inside;
    }

    private MathExpression bars() {
        boolean before = isInBars;
        isInBars = true;
        MathExpression inside = outer.sum();
        isInBars = before;
        return closed(Call.of("abs", inside), "|");
    }

    private MathExpression command(String token) {
        if (FUNCTIONS.contains(token)) {
            return function(token);
        }
        int brace = token.indexOf('{');
        if (token.startsWith("\\begin")) {
            MathTokenStream.check(brace >= 0);
            return matrix(token.substring(brace));
        }
        if (brace > 1) {
            String text = token.substring(brace + 1, token.length() - 1).strip();
            return tokens.peek().equals("_") ? symbol(text) : words(text);
        }
        return switch (token) {
            case "\\frac" -> Call.of("frac", argument(), argument());
            case "\\binom" -> Call.of("binom", argument(), argument());
            case "\\sqrt" -> root();
            case "\\boxed", "\\fbox" -> argument();
            case "\\{" -> set();
            case "\\emptyset" -> new Items(Items.SET, List.of());
            case "\\lfloor" -> closed(Call.of("floor", outer.sum()), "\\rfloor");
            case "\\lceil" -> closed(Call.of("ceil", outer.sum()), "\\rceil");
            default -> named(token);
        };
    }

    /** Parses a LaTeX command that has no special handling, such as a Greek letter, as a symbol. */
    private MathExpression named(String token) {
        MathTokenStream.check(token.length() >= 3);
        return symbol(token);
    }

    private static MathExpression words(String text) {
        if (DIGITS.matches(text) || Latex.isWithUnit(text)) {
            return PlainNumbers.first(text).orElseThrow(MathTokenStream::unreadable);
        }
        String choice = text.replaceFirst("^\\(([A-Za-z])\\)$", "$1");
        boolean isVariable = choice.length() == 1 && !UNITS.contains(choice) && !Prose.isIn(choice);
        return isVariable ? new Symbol(choice) : new Words(choice);
    }

    private MathExpression set() {
        if (tokens.skip("\\}")) {
            return new Items(Items.SET, List.of());
        }
        return closed(outer.list(Items.SET), "\\}");
    }

    private MathExpression root() {
        if (!tokens.skip("[")) {
            return Call.of("sqrt", argument());
        }
        MathExpression degree = closed(outer.sum(), "]");
        return Call.of("^", argument(), Call.of("/", new Literal(BigDecimal.ONE, false), degree));
    }

    /** Parses a command's argument: {@code {…}} or, without braces, a single digit or token. */
    private MathExpression argument() {
        return tokens.takeDigit()
                .<MathExpression>map(digit -> new Literal(digit, false))
                .orElseGet(this::value);
    }

    private MathExpression function(String name) {
        MathExpression base = base(name);
        Optional<MathExpression> exponent = tokens.skip("^") ? Optional.of(argument()) : Optional.empty();
        tokens.deeper();
        MathExpression of = outer.signed();
        tokens.higher();
        boolean isLogarithm = name.equals("\\log") || name.equals("\\lg");
        MathExpression call = isLogarithm ? Call.of("log", of, base) : Call.of(name.substring(1), of);
        return exponent.<MathExpression>map(power -> Call.of("^", call, power)).orElse(call);
    }

    /** Parses a logarithm's base. {@code \log} without one is the natural logarithm. */
    private MathExpression base(String name) {
        if (name.equals("\\log")) {
            return tokens.skip("_") ? argument() : new Symbol("e");
        }
        return new Literal(BigDecimal.TEN, false);
    }

    private MathExpression symbol(String name) {
        StringBuilder full = new StringBuilder(name);
        if (tokens.skip("_")) {
            String subscript = subscript();
            full.append('_').append(Character.isDigit(name.charAt(0)) ? baseInDigits(subscript) : subscript);
        }
        while (tokens.peek().equals("'")) {
            full.append(tokens.take());
        }
        return new Symbol(full.toString());
    }

    /** Converts a spelled-out base, as in {@code 101_{two}}, to digits. */
    private static String baseInDigits(String written) {
        String word = written.replaceAll("^\\\\[a-z]+\\{|[\\s}]", "");
        int base = BASES.indexOf(word);
        return base < 0 ? written : String.valueOf(base + 2);
    }

    private String subscript() {
        if (!tokens.skip("{")) {
            return tokens.take();
        }
        StringBuilder inside = new StringBuilder();
        while (!tokens.skip("}")) {
            inside.append(tokens.take());
        }
        return inside.toString();
    }

    /** Skips the column specification, such as {@code {cc}}, after {@code \begin{array}}. */
    private void skipColumns() {
        tokens.require("{");
        while (!tokens.skip("}")) {
            tokens.take();
        }
    }

    private MathExpression matrix(String environment) {
        MathTokenStream.check(environment.matches("\\{[a-zA-Z]?(matrix|array)\\*?}"));
        List<List<MathExpression>> rows = new ArrayList<>();
        rows.add(new ArrayList<>());
        if (environment.startsWith("{array")) {
            skipColumns();
        }
        while (true) {
            if (!tokens.peek().equals("\\end" + environment)) {
                rows.get(rows.size() - 1).add(outer.relation());
            }
            String token = tokens.take();
            if (token.equals("\\\\")) {
                rows.add(new ArrayList<>());
            } else if (token.equals("\\end" + environment)) {
                rows.removeIf(List::isEmpty);
                return new Matrix(rows);
            } else if (!token.equals("&")) {
                throw MathTokenStream.unreadable();
            }
        }
    }

    private <T> T closed(T inside, String close) {
        tokens.require(close);
        return inside;
    }
}
