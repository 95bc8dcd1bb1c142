package org.waggle.driver.report.health;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.episode.EpisodeMetrics;
import org.waggle.common.episode.ToolError;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.metrics.MetricsLine;

/**
 * Stops a run that would only teach the policy to avoid a tool, because the tool has never worked, or has lost what it
 * needs. A resumed run counts the errors anew, since their cause may have been removed.
 */
public final class BrokenTools {
    private static final int CONCLUSIVE_CALLS = 48;

    /** A policy can repeat one wrong call, so an unknown error must come with this many different arguments. */
    private static final int DISTINCT_ARGUMENTS = 4;

    /** An unknown error of a tool that has worked must come this often in a row, with more different arguments. */
    private static final int OUTAGE_CALLS = 192;

    private static final int OUTAGE_ARGUMENTS = 32;

    /** The steps that show how often a tool failed before an outage. */
    private static final int RECENT_STEPS = 10;

    private final Map<String, List<ToolError>> first = new TreeMap<>();

    /** Takes what the episodes of a group have logged. */
    public void add(LoggedMetrics group) {
        ToolError.in(group).forEach(error -> {
            List<ToolError> errors = first.computeIfAbsent(error.tool(), any -> new ArrayList<>());
            if (errors.size() < OUTAGE_CALLS) {
                errors.add(error);
            }
        });
    }

    /**
     * Checks that no tool has only raised one kind of error, unless the rule allows {@code failing-tool}.
     *
     * @param lines the run's metrics so far
     * @throws RunException with the tool's error
     */
    public void requireNone(WarningsRecipe rule, List<MetricsLine> lines) {
        String name = WarningKind.FAILING_TOOL.id();
        // The latest step may have had both errors and results.
        first.keySet().removeIf(tool -> hasWorked(tool, lines.subList(Math.max(0, lines.size() - 1), lines.size())));
        first.forEach((tool, errors) -> {
            if (!rule.allow().contains(name) && isBroken(tool, errors, lines)) {
                throw RunException.input(
                        "Cannot continue: the tool %s %s, so the policy would learn to avoid it. It failed"
                                + " %d times with an error such as: %s (give the executors what the tool needs, or go on with %s)",
                        tool,
                        hasWorked(tool, lines) ? "no longer works" : "has never worked",
                        errors.size(),
                        Secrets.redact(errors.get(0).text()),
                        Term.ALLOW_WARNINGS.of(Stream.concat(rule.allow().stream(), Stream.of(name))
                                .collect(Collectors.joining(","))));
            }
        });
    }

    private static boolean isBroken(String tool, List<ToolError> errors, List<MetricsLine> lines) {
        if (errors.get(0).isOfSetup() && areAlike(errors, CONCLUSIVE_CALLS, 1)) {
            return true;
        }
        return hasWorked(tool, lines)
                ? areAlike(errors, OUTAGE_CALLS, OUTAGE_ARGUMENTS) && usuallyWorked(tool, lines)
                : areAlike(errors, CONCLUSIVE_CALLS, DISTINCT_ARGUMENTS);
    }

    /** Returns whether the first {@code count} errors are of one kind, and came with that many different arguments. */
    private static boolean areAlike(List<ToolError> errors, int count, int arguments) {
        return errors.size() >= count
                && errors.stream().limit(count).map(ToolError::kind).distinct().count() == 1
                && errors.stream()
                                .limit(count)
                                .map(ToolError::arguments)
                                .distinct()
                                .count()
                        >= arguments;
    }

    /**
     * Returns whether most calls worked in the steps up to the tool's last result. Otherwise a long series of errors
     * may be chance, as with a hard task, or a policy that has slowly got worse.
     */
    private static boolean usuallyWorked(String tool, List<MetricsLine> lines) {
        double[] rates = failureRates(tool, lines).toArray();
        int end = rates.length;
        while (end > 0 && rates[end - 1] >= 1) {
            end--;
        }
        return Arrays.stream(rates, Math.max(0, end - RECENT_STEPS), end)
                        .average()
                        .orElse(1)
                < 0.5;
    }

    private static boolean hasWorked(String tool, List<MetricsLine> lines) {
        return failureRates(tool, lines).anyMatch(rate -> rate < 1);
    }

    private static DoubleStream failureRates(String tool, List<MetricsLine> lines) {
        String rate = EpisodeMetrics.TOOLS + tool + EpisodeMetrics.FAILURE_RATE;
        return lines.stream().flatMapToDouble(line -> line.number(rate).stream());
    }
}
