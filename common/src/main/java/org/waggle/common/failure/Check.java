package org.waggle.common.failure;

/** Validates user-supplied values, with messages that give the key, the value and the rule. */
public final class Check {
    private Check() {}

    /**
     * Requires a condition on a value.
     *
     * @param key name of the value as the person wrote it, in kebab-case
     * @throws InvalidValueException {@code Invalid key: value (rule)}; a recipe reader adds file and line
     */
    public static void that(boolean condition, String key, Object value, String rule) {
        if (!condition) {
            throw new InvalidValueException(key, "%s (%s)".formatted(value, rule));
        }
    }

    /** Requires a finite number above 0, in the way of {@link #that}. */
    public static void positive(String key, double value) {
        that(value > 0 && Double.isFinite(value), key, value, "must be > 0");
    }

    /** Requires a finite number of at least 0, in the way of {@link #that}. */
    public static void nonNegative(String key, double value) {
        that(value >= 0 && Double.isFinite(value), key, value, "must be >= 0");
    }
}
