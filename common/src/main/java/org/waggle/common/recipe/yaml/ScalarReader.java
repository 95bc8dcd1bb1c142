package org.waggle.common.recipe.yaml;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.Names;
import org.waggle.common.recipe.Penalty;
import org.waggle.common.recipe.WarmUpLength;

/**
 * Parses scalars by their expected type, so {@code yes} can be a boolean or a string. Numbers and booleans may be
 * quoted, because templates often quote everything.
 */
public final class ScalarReader {
    private static final Pattern NUMBER = Pattern.compile("[-+]?([0-9]+\\.?[0-9]*|\\.[0-9]+)([eE][-+]?[0-9]+)?");

    /** Matches numbers with a leading zero, which are octal in YAML 1.1 and decimal in 1.2. */
    private static final Pattern LEADING_ZERO = Pattern.compile("[-+]?0[0-9]+");

    private static final Pattern UNDERSCORE = Pattern.compile("(?<=[0-9])_(?=[0-9])");

    /** The boolean literals of YAML 1.1. */
    private static final Map<String, Boolean> BOOLEANS =
            Map.of("true", true, "yes", true, "on", true, "false", false, "no", false, "off", false);

    private ScalarReader() {}

    /** The value as the wanted type: int, long, double, boolean, String, Interval, WarmUpLength, Penalty or an enum. */
    public static Object read(Class<?> type, YamlNode node, String path) {
        if (!(node instanceof YamlNode.Scalar scalar)) {
            throw RecordReader.invalid(node, path, "must be " + kind(type));
        }
        if (type == String.class) {
            return text(scalar, path);
        }
        if (type == Interval.class) {
            return interval(scalar, path);
        }
        if (type == WarmUpLength.class) {
            return warmUp(scalar, path);
        }
        if (type == Penalty.class) {
            return scalar.text().equals(Penalty.LOWEST.toString())
                    ? Penalty.LOWEST
                    : Penalty.of((Double) number(type, scalar, path));
        }
        if (type.isEnum()) {
            return word(type, scalar, path);
        }
        return type == boolean.class || type == Boolean.class ? parseBoolean(scalar, path) : number(type, scalar, path);
    }

    /** Describes a type for messages and documentation. */
    static String kind(Class<?> type) {
        if (isInteger(type)) {
            return "an integer";
        }
        if (type == double.class || type == Double.class) {
            return "a number";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "true or false";
        }
        if (type == String.class) {
            return "text";
        }
        if (type == Interval.class) {
            return Interval.FORMS;
        }
        if (type == WarmUpLength.class) {
            return WarmUpLength.FORMS;
        }
        if (type == Penalty.class) {
            return Penalty.FORMS;
        }
        if (type.isEnum()) {
            return "one of " + String.join(", ", words(type));
        }
        throw new IllegalStateException("Cannot read a recipe into %s: no such type of key".formatted(type.getName()));
    }

    private static boolean isInteger(Class<?> type) {
        return type == int.class || type == Integer.class || type == long.class || type == Long.class;
    }

    /** Returns whether the text needs quotes to be parsed as a string. */
    static boolean needsQuotes(String text) {
        return NUMBER.matcher(text).matches()
                || text.matches("|~|null|true|false|[-+]?\\.(inf|nan)|[-+]?0[xob][0-9a-fA-F_]+");
    }

    private static String text(YamlNode.Scalar scalar, String path) {
        if (!scalar.quoted() && needsQuotes(scalar.text())) {
            throw RecordReader.invalid(scalar, path, "must be a string: put it in quotes");
        }
        return scalar.text();
    }

    private static Interval interval(YamlNode.Scalar scalar, String path) {
        for (Interval named : List.of(Interval.PASS, Interval.NEVER)) {
            if (named.toString().equals(scalar.text())) {
                return named;
            }
        }
        double steps = (Double) number(Interval.class, scalar, path);
        if (!Interval.isValid(steps) || LEADING_ZERO.matcher(scalar.text()).matches()) {
            throw RecordReader.invalid(scalar, path, "must be " + Interval.FORMS);
        }
        return Interval.of(steps);
    }

    private static WarmUpLength warmUp(YamlNode.Scalar scalar, String path) {
        if (scalar.text().matches(WarmUpLength.UP_TO + "[0-9]{1,9}")) {
            return WarmUpLength.upTo(Integer.parseInt(scalar.text().substring(WarmUpLength.UP_TO.length())));
        }
        double length = (Double) number(WarmUpLength.class, scalar, path);
        if (!Interval.isValid(length)) {
            throw RecordReader.invalid(scalar, path, "must be " + WarmUpLength.FORMS);
        }
        return WarmUpLength.of(length);
    }

    private static boolean parseBoolean(YamlNode.Scalar scalar, String path) {
        return truth(scalar).orElseThrow(() -> RecordReader.invalid(scalar, path, "must be true or false"));
    }

    private static Optional<Boolean> truth(YamlNode.Scalar scalar) {
        return Optional.ofNullable(BOOLEANS.get(scalar.text().strip().toLowerCase(Locale.ROOT)));
    }

    private static Object number(Class<?> type, YamlNode.Scalar scalar, String path) {
        String text = UNDERSCORE.matcher(scalar.text().strip()).replaceAll("");
        if (!NUMBER.matcher(text).matches()) {
            throw RecordReader.invalid(scalar, path, "must be " + kind(type));
        }
        if (isInteger(type)) {
            return parseInteger(type, text, scalar, path);
        }
        double number = Double.parseDouble(text);
        if (!Double.isFinite(number)) {
            throw RecordReader.invalid(scalar, path, "must be " + kind(type));
        }
        return number;
    }

    /** Parses an integer, also accepting forms that programs emit, such as {@code 1e+06} and {@code 20.0}. */
    private static Object parseInteger(Class<?> type, String text, YamlNode.Scalar scalar, String path) {
        boolean isInt = type == int.class || type == Integer.class;
        try {
            BigDecimal number = new BigDecimal(text);
            if (!LEADING_ZERO.matcher(text).matches()
                    && number.stripTrailingZeros().scale() <= 0) {
                return isInt ? (Object) number.intValueExact() : (Object) number.longValueExact();
            }
        } catch (ArithmeticException e) {
            long largest = isInt ? Integer.MAX_VALUE : Long.MAX_VALUE;
            throw RecordReader.invalid(
                    scalar, path, "must be an integer with an absolute value of at most %d".formatted(largest));
        } catch (NumberFormatException e) {
            // The exponent is out of range; report the error below.
        }
        throw RecordReader.invalid(scalar, path, "must be an integer");
    }

    private static Object word(Class<?> type, YamlNode.Scalar scalar, String path) {
        // An enum with the words true and false extends a boolean, so it takes all of a boolean's spellings.
        String truth = truth(scalar).map(String::valueOf).orElse("");
        for (Object constant : type.getEnumConstants()) {
            String word = Names.of((Enum<?>) constant);
            if (word.equals(scalar.text()) || word.equals(truth)) {
                return constant;
            }
        }
        String what = "Unknown %s: %s (%s)"
                .formatted(RecordReader.lastKey(path), scalar.text(), Names.choice(scalar.text(), words(type)));
        throw RecordReader.failure(what, scalar, path);
    }

    /** Returns the spellings of an enum's constants in recipes. */
    public static List<String> words(Class<?> type) {
        return Arrays.stream(type.getEnumConstants())
                .map(constant -> Names.of((Enum<?>) constant))
                .toList();
    }
}
