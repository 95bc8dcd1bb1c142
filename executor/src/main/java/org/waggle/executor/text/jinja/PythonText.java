package org.waggle.executor.text.jinja;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Converts values to strings as Python does. */
public final class PythonText {
    private static final int FLOAT_DIGITS = 17;
    private static final int PLAIN_EXPONENT = 16;

    private PythonText() {}

    /** {@code str(value)}. */
    static String str(Object value) {
        return value instanceof String text ? text : repr(value);
    }

    /** {@code repr(value)}. */
    static String repr(Object value) {
        if (value instanceof String text) {
            return quoted(text);
        }
        if (value instanceof Boolean flag) {
            return flag ? "True" : "False";
        }
        if (value instanceof Double number) {
            return number(number);
        }
        if (value instanceof List<?> list) {
            String items = list.stream().map(PythonText::repr).collect(Collectors.joining(", "));
            return list instanceof Tuple ? "(" + items + (list.size() == 1 ? ",)" : ")") : "[" + items + "]";
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> repr(entry.getKey()) + ": " + repr(entry.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        if (value == NoneValue.NONE) {
            return "None";
        }
        return value instanceof Long ? value.toString() : value instanceof Undefined ? "" : "<" + type(value) + ">";
    }

    /** Name of a value's type. */
    static String type(Object value) {
        if (value instanceof String) {
            return "str";
        }
        if (value instanceof Boolean) {
            return "bool";
        }
        if (value instanceof Long) {
            return "int";
        }
        if (value instanceof Double) {
            return "float";
        }
        if (value instanceof Tuple) {
            return "tuple";
        }
        if (value instanceof List) {
            return "list";
        }
        if (value instanceof Map) {
            return "dict";
        }
        return value == NoneValue.NONE ? "None" : value instanceof Undefined ? "undefined" : "function";
    }

    /** Returns the shortest decimal string that round-trips, like {@code repr(float)}. */
    static String number(double value) {
        if (Double.isNaN(value) || Double.isInfinite(value)) {
            return Double.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
        }
        BigDecimal exact = new BigDecimal(value);
        BigDecimal digits = exact;
        for (int precision = 1; precision <= FLOAT_DIGITS; precision++) {
            digits = exact.round(new MathContext(precision));
            if (digits.doubleValue() == value) {
                break;
            }
        }
        digits = digits.signum() == 0 ? BigDecimal.ZERO : digits.stripTrailingZeros();
        String sign = value < 0 || 1 / value < 0 ? "-" : "";
        return sign + shown(digits.abs());
    }

    private static String shown(BigDecimal digits) {
        int exponent = digits.precision() - digits.scale() - 1;
        if (digits.signum() == 0 || (exponent >= -4 && exponent < PLAIN_EXPONENT)) {
            String plain = digits.toPlainString();
            return plain.contains(".") ? plain : plain + ".0";
        }
        String unscaled = digits.unscaledValue().toString();
        String mantissa = unscaled.length() == 1 ? unscaled : unscaled.charAt(0) + "." + unscaled.substring(1);
        return "%se%s%02d".formatted(mantissa, exponent < 0 ? "-" : "+", Math.abs(exponent));
    }

    private static String quoted(String text) {
        char quote = text.indexOf('\'') >= 0 && text.indexOf('"') < 0 ? '"' : '\'';
        StringBuilder shown = new StringBuilder().append(quote);
        text.codePoints().forEach(point -> append(shown, point, quote));
        return shown.append(quote).toString();
    }

    private static void append(StringBuilder shown, int point, char quote) {
        switch (point) {
            case '\n' -> shown.append("\\n");
            case '\r' -> shown.append("\\r");
            case '\t' -> shown.append("\\t");
            case '\\' -> shown.append("\\\\");
            default -> {
                if (point == quote) {
                    shown.append('\\').append(quote);
                } else if (isPrintable(point)) {
                    shown.appendCodePoint(point);
                } else {
                    String format = point <= 0xff ? "\\x%02x" : point <= 0xffff ? "\\u%04x" : "\\U%08x";
                    shown.append(format.formatted(point));
                }
            }
        }
    }

    private static boolean isPrintable(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            case Character.SPACE_SEPARATOR -> point == ' ';
            default -> true;
        };
    }

    static boolean isSpace(int point) {
        return Character.isWhitespace(point) || Character.isSpaceChar(point) || point == 0x85;
    }

    /** Strips as Python does, which also counts no-break spaces as whitespace. */
    public static String strip(String text) {
        int begin = 0;
        while (begin < text.length() && isSpace(text.charAt(begin))) {
            begin++;
        }
        return stripEnd(text.substring(begin));
    }

    static String stripEnd(String text) {
        int end = text.length();
        while (end > 0 && isSpace(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(0, end);
    }
}
