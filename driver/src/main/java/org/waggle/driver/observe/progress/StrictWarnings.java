package org.waggle.driver.observe.progress;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.RunWarning;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/** Turns the warnings that a recipe forbids into one error. */
public final class StrictWarnings {

    private StrictWarnings() {}

    /**
     * Checks warnings against a recipe's rule.
     *
     * @throws RunException of kind INPUT, which lists the forbidden warnings, if there are any
     */
    public static void require(WarningsRecipe rule, Collection<RunWarning> warnings) {
        refuse(
                rule.strict() ? "Stopped by warnings.strict" : "Cannot start the run",
                rule,
                warnings.stream().filter(warning -> rule.forbids(warning.name())));
    }

    /**
     * Stops at the warnings that a resume would ignore data or code, unless the rule allows them by name.
     *
     * @param headline begins the error
     */
    public static void requireNothingIgnored(String headline, WarningsRecipe rule, Collection<RunWarning> warnings) {
        List<String> names = Stream.of(WarningKind.CHANGED_DATA_IGNORED, WarningKind.CHANGED_CODE_IGNORED)
                .map(WarningKind::id)
                .filter(name -> !rule.allow().contains(name))
                .toList();
        refuse(headline, rule, warnings.stream().filter(warning -> names.contains(warning.name())));
    }

    private static void refuse(String headline, WarningsRecipe rule, Stream<RunWarning> warnings) {
        List<RunWarning> forbidden = warnings.toList();
        if (!forbidden.isEmpty()) {
            String names = Stream.concat(
                            rule.allow().stream(), forbidden.stream().map(RunWarning::name))
                    .distinct()
                    .collect(Collectors.joining(","));
            throw new RunException(
                    FailureKind.INPUT,
                    "%s (fix the causes below, or accept them in warnings.allow, as with %s)\n%s"
                            .formatted(
                                    headline,
                                    Term.ALLOW_WARNINGS.of(names),
                                    String.join("\n", WarningList.lines(forbidden, "  "))));
        }
    }

    /** Returns a log that checks each warning as it comes, for work that has no step before which to check them all. */
    public static Log enforcing(WarningsRecipe rule, Log log) {
        return new Log() {
            @Override
            public void accept(String line) {
                log.accept(line);
            }

            @Override
            public void warn(Warning warning) {
                require(rule, List.of(RunWarning.at(0, warning)));
                log.warn(warning);
            }
        };
    }

    /** Returns whether a failure was thrown by {@link #require}, so that allowing warnings is its remedy. */
    public static boolean caused(Exception failure) {
        return failure instanceof RunException known && Term.ALLOW_WARNINGS.isIn(known.marked());
    }
}
