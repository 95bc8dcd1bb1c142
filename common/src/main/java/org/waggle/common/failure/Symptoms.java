package org.waggle.common.failure;

import com.google.common.base.Throwables;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the system, Spark and libraries say about a failure. A full disk or a lost block shows only in such text, but a
 * user's code, a remote grader or a row can have the same words. So search this, and never the messages themselves.
 */
public final class Symptoms {
    /** Names the exceptions whose messages quote others: Waggle's, a Python function's, and those about a value. */
    private static final Pattern QUOTING =
            Pattern.compile("org\\.waggle\\.[\\w.$]*(?:RunException|InvalidValueException|ComponentFailure|BadRow)"
                    + "|(?:Python|SparkRuntime|Analysis|BadRecord|SparkIllegalArgument|NumberFormat|DateTime|Parse|Parsing)Exception"
                    + "|com\\.fasterxml\\.jackson\\.[\\w.]*Exception");

    private Symptoms() {}

    /**
     * Returns the class name and message of each cause that can tell of the machine or the cluster, outermost first.
     * These lie below any {@link RunException}, which its wrappers quote.
     */
    public static Stream<String> of(Throwable failure) {
        List<Throwable> causes = Throwables.getCausalChain(failure);
        if (QUOTING.matcher(causes.get(causes.size() - 1).getClass().getName()).find()) {
            return Stream.empty();
        }
        int first = causes.size();
        while (first > 0 && !(causes.get(first - 1) instanceof RunException)) {
            first--;
        }
        return causes.stream().skip(first).map(cause -> in(cause.toString()));
    }

    /** Returns the part before any quotation, of a failure of which Spark has kept only class names and messages. */
    public static String in(String text) {
        return QUOTING.split(text, 2)[0];
    }
}
