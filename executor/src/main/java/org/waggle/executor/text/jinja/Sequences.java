package org.waggle.executor.text.jinja;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Iteration, indexing and slicing of strings, lists and dicts. A string is a sequence of code points. */
final class Sequences {
    private Sequences() {}

    /** Returns the items that iterating over a value yields. */
    static List<Object> items(Object value) {
        if (value instanceof List<?> list) {
            return new ArrayList<>(list);
        }
        if (value instanceof Map<?, ?> map) {
            return new ArrayList<>(map.keySet());
        }
        if (value instanceof String text) {
            return text.codePoints().mapToObj(Character::toString).collect(Collectors.toCollection(ArrayList::new));
        }
        if (value instanceof Undefined) {
            return List.of();
        }
        throw TemplateFailure.of("%s is not iterable", PythonText.type(value));
    }

    static long length(Object value) {
        if (value instanceof String text) {
            return text.codePointCount(0, text.length());
        }
        if (value instanceof List<?> list) {
            return list.size();
        }
        if (value instanceof Map<?, ?> map) {
            return map.size();
        }
        if (value instanceof Undefined) {
            return 0;
        }
        throw TemplateFailure.of("%s has no length", PythonText.type(value));
    }

    /** Returns the item at an index, counted from the end if negative; {@link Undefined} if out of range. */
    static Object at(Object value, long place) {
        List<?> items = value instanceof List<?> list ? list : items(value);
        long index = place < 0 ? place + items.size() : place;
        return index < 0 || index >= items.size()
                ? new Undefined("%s has no item %d".formatted(PythonText.type(value), place))
                : items.get((int) index);
    }

    /** Python's {@code value[from:to:step]}; each bound may be {@code NoneValue}. */
    static Object slice(Object value, Object from, Object to, Object step) {
        List<Object> items = items(value);
        long stride = step == NoneValue.NONE ? 1 : integer(step);
        if (stride == 0) {
            throw TemplateFailure.of("a slice with step 0");
        }
        int size = items.size();
        long first = bound(from, stride > 0 ? 0 : size - 1, size, stride);
        long end = bound(to, stride > 0 ? size : -1, size, stride);
        List<Object> taken = new ArrayList<>();
        for (long i = first; stride > 0 ? i < end : i > end; i += stride) {
            taken.add(items.get((int) i));
        }
        if (value instanceof String) {
            return taken.stream().map(String.class::cast).collect(Collectors.joining());
        }
        return value instanceof Tuple ? new Tuple(taken) : taken;
    }

    private static long bound(Object given, long otherwise, int size, long stride) {
        if (given == NoneValue.NONE) {
            return otherwise;
        }
        long place = integer(given);
        long index = place < 0 ? place + size : place;
        return stride > 0 ? Math.max(0, Math.min(index, size)) : Math.max(-1, Math.min(index, size - 1L));
    }

    private static long integer(Object value) {
        if (value instanceof Long number) {
            return Math.max(-Integer.MAX_VALUE, Math.min(number, Integer.MAX_VALUE));
        }
        throw TemplateFailure.of("a slice by %s (must be int)", PythonText.type(value));
    }
}
