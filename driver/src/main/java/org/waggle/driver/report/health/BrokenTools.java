package org.waggle.driver.report.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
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

    private final Map<String, List<ToolError>> first = new TreeMap<>();

    /** Takes what the episodes of a group have logged. */
    public void add(LoggedMetrics group) {
        ToolError.in(group).forEach(error -> {
            List<ToolError> errors = first.computeIfAbsent(error.tool(), any -> new ArrayList<>());
            if (errors.size() < CONCLUSIVE_CALLS) {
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
            if (!rule.allow().contains(name)
                    && areConclusive(errors)
                    && (errors.get(0).isOfSetup() || !hasWorked(tool, lines))) {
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

    private static boolean areConclusive(List<ToolError> errors) {
        return errors.size() == CONCLUSIVE_CALLS
                && errors.stream().map(ToolError::kind).distinct().count() == 1
                && (errors.get(0).isOfSetup()
                        || errors.stream().map(ToolError::arguments).distinct().count() >= DISTINCT_ARGUMENTS);
    }

    private static boolean hasWorked(String tool, List<MetricsLine> lines) {
        String rate = EpisodeMetrics.TOOLS + tool + EpisodeMetrics.FAILURE_RATE;
        return lines.stream().anyMatch(line -> line.number(rate).orElse(1) < 1);
    }
}
