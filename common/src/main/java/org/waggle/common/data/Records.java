package org.waggle.common.data;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;

/** Reads and copies component records by reflection, whichever jar defines them. */
public final class Records {
    private static final Pattern WORD_BOUNDARY = Pattern.compile("([a-z0-9])([A-Z])");

    /** Reflection would build a class's components, and parse their annotations, anew for every call. */
    private static final ClassValue<Map<String, RecordComponent>> COMPONENTS = new ClassValue<>() {
        @Override
        protected Map<String, RecordComponent> computeValue(Class<?> type) {
            Map<String, RecordComponent> components = new LinkedHashMap<>();
            for (RecordComponent component : type.getRecordComponents()) {
                component.getAccessor().setAccessible(true);
                components.put(kebab(component.getName()), component);
            }
            return Collections.unmodifiableMap(components);
        }
    };

    private Records() {}

    /** Returns a class's record components by their recipe keys, in order; empty if it is not a record. */
    public static Map<String, RecordComponent> components(Class<?> type) {
        return type.isRecord() ? COMPONENTS.get(type) : Map.of();
    }

    /** Returns {@code divideByStd} or {@code DIVIDE_BY_STD} as a recipe writes it: {@code divide-by-std}. */
    public static String kebab(String javaName) {
        return WORD_BOUNDARY
                .matcher(javaName)
                .replaceAll("$1-$2")
                .replace('_', '-')
                .toLowerCase(Locale.ROOT);
    }

    /** Returns a record's values by their recipe keys, in order. */
    public static Map<String, Object> values(Record record) {
        Map<String, Object> values = new LinkedHashMap<>();
        try {
            for (Map.Entry<String, RecordComponent> component :
                    components(record.getClass()).entrySet()) {
                values.put(
                        component.getKey(), component.getValue().getAccessor().invoke(record));
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot read " + record.getClass().getName(), e);
        }
        return values;
    }

    /** Returns a copy of a record with another value for one of its recipe keys. */
    @SuppressWarnings("unchecked") // The copy has the record's class.
    public static <R extends Record> R with(R record, String key, Object value) {
        Map<String, Object> values = values(record);
        values.put(key, value);
        return (R) with(record, values.values());
    }

    /** Returns a record of the same class with other values, given in order. */
    public static Record with(Record record, Collection<?> values) {
        try {
            return construct(record.getClass(), values);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof RunException invalid) {
                throw invalid;
            }
            throw new IllegalStateException("Cannot copy " + record.getClass().getName(), e);
        }
    }

    /** Calls a record's canonical constructor, even if it is not public. */
    public static <R> R construct(Class<R> record, Collection<?> values) throws ReflectiveOperationException {
        Class<?>[] types = components(record).values().stream()
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        Constructor<R> constructor = record.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        return constructor.newInstance(values.toArray());
    }
}
