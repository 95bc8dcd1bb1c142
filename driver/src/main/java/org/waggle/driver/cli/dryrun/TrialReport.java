package org.waggle.driver.cli.dryrun;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.common.data.Group;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Observation;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.report.health.Hints;
import org.waggle.driver.train.rollout.StepMetrics;

/** Summarizes {@link TrialEpisodes}, with the metrics and hints of a training step. */
final class TrialReport {
    private TrialReport() {}

    /** Reports on the episodes. */
    static void show(List<Group> groups, Log log) {
        List<Trajectory> episodes = groups.stream()
                .flatMap(group -> group.completions().stream())
                .flatMap(completion -> Trajectory.of(completion).stream())
                .toList();
        Map<String, Double> metrics =
                StepMetrics.ofLogged(groups.stream().map(LoggedMetrics::of).toList());
        metrics.put("completions/count", (double) episodes.size());
        observations(episodes).forEach(log);
        Hints.ofEpisodes(metrics).forEach(log::warn);
        List<String> failures = episodes.stream()
                .map(Trajectory::failure)
                .filter(failure -> !failure.isEmpty())
                .toList();
        if (!failures.isEmpty()) {
            log.warn(WarningKind.TRIAL_EPISODES_FAILED.of("%d of %d episodes failed. The first: %s"
                    .formatted(failures.size(), episodes.size(), failures.get(0))));
        }
    }

    /**
     * Returns report lines with the number of observations and the tools that returned no result. Omits the
     * observations' content, which may hold secrets or private data.
     */
    private static List<String> observations(List<Trajectory> episodes) {
        Map<String, Long> counts = episodes.stream()
                .flatMap(episode -> episode.turns().stream())
                .flatMap(turn -> turn.observations().stream())
                .collect(Collectors.groupingBy(Observation::name, Collectors.counting()));
        List<String> untried = episodes.stream()
                .flatMap(episode -> episode.tools().stream())
                .distinct()
                .filter(tool -> !counts.containsKey(tool))
                .toList();
        String total = "  observations: " + counts.values().stream().reduce(0L, Long::sum);
        return untried.isEmpty()
                ? List.of(total)
                : List.of(
                        total,
                        "  no result from: %s (waggle play --action calls a tool directly)"
                                .formatted(String.join(", ", untried)));
    }
}
