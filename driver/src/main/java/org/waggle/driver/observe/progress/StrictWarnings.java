package org.waggle.driver.observe.progress;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.warning.RunWarning;

/** Turns the warnings that a strict recipe does not allow into one error. */
public final class StrictWarnings {
    private static final String START = "Stopped by warnings.strict";

    private StrictWarnings() {}

    /**
     * Checks warnings against a recipe's rule.
     *
     * @throws RunException of kind INPUT, which lists the forbidden warnings, if there are any
     */
    public static void require(WarningsRecipe rule, Collection<RunWarning> warnings) {
        List<RunWarning> forbidden = warnings.stream()
                .filter(warning -> rule.forbids(warning.name()))
                .toList();
        if (!forbidden.isEmpty()) {
            String names = Stream.concat(
                            rule.allow().stream(), forbidden.stream().map(RunWarning::name))
                    .distinct()
                    .collect(Collectors.joining(","));
            throw RunException.input(
                    "%s (fix the causes below, or accept them in warnings.allow, as with --allow-warnings %s)\n%s",
                    START, names, String.join("\n", WarningList.lines(forbidden, "  ")));
        }
    }

    /** Returns whether a failure was thrown by {@link #require}. */
    public static boolean caused(Exception failure) {
        return failure instanceof RunException
                && String.valueOf(failure.getMessage()).startsWith(START);
    }
}
