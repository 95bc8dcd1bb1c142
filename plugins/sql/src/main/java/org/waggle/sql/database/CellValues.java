package org.waggle.sql.database;

import java.math.BigDecimal;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.SQLException;
import java.sql.Struct;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Cell values that compare across engines: null, {@code BigDecimal} for exact numbers, {@code Double} or {@code Float}
 * for finite floating-point ones, {@code List} for arrays, structs and maps, and {@code String} for everything else.
 */
final class CellValues {
    private static final int SHOWN_CHARACTERS = 100_000;

    private CellValues() {}

    /** Converts a value from a JDBC driver. */
    static @Nullable Object ofJdbc(@Nullable Object value) throws SQLException {
        if (value instanceof Array array) {
            return ofJdbc(array.getArray());
        }
        if (value instanceof Struct struct) {
            return ofJdbc(struct.getAttributes());
        }
        if (value instanceof Object[] items) {
            List<Object> list = new ArrayList<>();
            for (Object item : items) {
                list.add(ofJdbc(item));
            }
            return list;
        }
        if (value instanceof Map<?, ?> map) {
            List<Object> entries = new ArrayList<>();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                entries.add(ofJdbc(new Object[] {entry.getKey(), entry.getValue()}));
            }
            entries.sort(CellValues::compare);
            return entries;
        }
        if (value instanceof Blob blob) {
            return of(blob.getBytes(1, (int) blob.length()));
        }
        return value instanceof Clob clob ? clob.getSubString(1, (int) clob.length()) : of(value);
    }

    /** Converts a value of a JDK type. */
    static @Nullable Object of(@Nullable Object value) {
        if (value instanceof Double || value instanceof Float) {
            return Double.isFinite(((Number) value).doubleValue()) ? value : value.toString();
        }
        if (value instanceof Number number) {
            return new BigDecimal(number.toString());
        }
        if (value instanceof List<?> list) {
            return list.stream().map(CellValues::of).toList();
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> of(Arrays.asList(entry.getKey(), entry.getValue())))
                    .sorted(CellValues::compare)
                    .toList();
        }
        return value == null ? null : string(value);
    }

    private static String string(Object value) {
        if (value instanceof Timestamp time) {
            return string(time.toLocalDateTime());
        }
        if (value instanceof OffsetDateTime time) {
            return string(time.withOffsetSameInstant(ZoneOffset.UTC).toLocalDateTime());
        }
        if (value instanceof LocalDateTime time) {
            return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time).replace('T', ' ');
        }
        return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : value.toString();
    }

    /** A total order, with NULL first. */
    static int compare(@Nullable Object a, @Nullable Object b) {
        if (a instanceof Double x && b instanceof Double y) {
            // Adding zero makes -0.0 equal to 0.0.
            return Double.compare(x + 0.0, y + 0.0);
        }
        if (a instanceof Number x && b instanceof Number y) {
            return decimal(x).compareTo(decimal(y));
        }
        if (a instanceof String x && b instanceof String y) {
            return x.compareTo(y);
        }
        if (a instanceof List<?> x && b instanceof List<?> y) {
            return Arrays.compare(x.toArray(), y.toArray(), CellValues::compare);
        }
        return Integer.compare(rank(a), rank(b));
    }

    private static int rank(@Nullable Object value) {
        if (value == null) {
            return 0;
        }
        if (value instanceof Number) {
            return 1;
        }
        return value instanceof String ? 2 : 3;
    }

    private static BigDecimal decimal(Number number) {
        return number instanceof BigDecimal exact ? exact : new BigDecimal(number.toString());
    }

    /** Returns a row as one line, with very long texts cut. */
    static String line(List<?> row) {
        return row.stream().map(CellValues::text).collect(Collectors.joining(" | "));
    }

    private static String text(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(CellValues::text).collect(Collectors.joining(", ", "[", "]"));
        }
        if (value instanceof BigDecimal exact) {
            return exact.toPlainString();
        }
        String text = value == null ? "NULL" : value.toString();
        return truncate(text).replace("\n", "\\n");
    }

    private static String truncate(String text) {
        if (text.length() <= SHOWN_CHARACTERS) {
            return text;
        }
        int end = SHOWN_CHARACTERS - (Character.isHighSurrogate(text.charAt(SHOWN_CHARACTERS - 1)) ? 1 : 0);
        return "%s… (%s characters)".formatted(text.substring(0, end), text.length());
    }

    /** Returns a value's approximate size on the heap, in bytes. */
    static long size(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return 32 + list.stream().mapToLong(CellValues::size).sum();
        }
        return value instanceof String text ? 32 + text.length() : 32;
    }
}
