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
}
