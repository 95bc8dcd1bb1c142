package org.waggle.common.recipe;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.failure.Check;

/**
 * Handles the key {@code engine.state-replicas}, the number of copies of the optimizer state. A resumed run may change
 * it, because no result depends on it.
 */
public final class StateReplicas {
    /** The value that lets the driver choose the number of replicas during training. */
    public static final String AUTO = "auto";

    /** The key under {@code engine}. */
    public static final String KEY = "state-replicas";

    private static final Pattern VALUE = Pattern.compile("auto|\\+?([12])(?:\\.0*)?(?:[eE][-+]?0+)?");

    private StateReplicas() {}

    /**
     * Validates a value and normalizes it to {@code auto}, {@code 1} or {@code 2}. As for integer keys, a form such as
     * {@code 2.0} is accepted.
     */
    static String validated(String value) {
        Matcher matcher = VALUE.matcher(value.strip());
        Check.that(matcher.matches(), KEY, value, "must be 1, 2 or auto");
        return Objects.requireNonNullElse(matcher.group(1), AUTO);
    }

    /** Returns the most replicas that a run with this value can hold. */
    public static int max(String value) {
        return value.equals("1") ? 1 : 2;
    }
}
