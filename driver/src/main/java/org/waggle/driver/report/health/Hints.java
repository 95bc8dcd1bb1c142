package org.waggle.driver.report.health;

import static org.waggle.common.episode.EpisodeMetrics.CALLS;
import static org.waggle.common.episode.EpisodeMetrics.TOOLS;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Component.Activity;
import org.waggle.common.warning.Warning;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.train.phase.Reinforcement;

/**
 * Watches a run's metrics and reports each symptom when it first appears, not at every step. A symptom must be absent
 * for {@value #QUIET} steps before it is reported again. Each phase of each node is tracked separately.
 */
public final class Hints {
    private static final int QUIET = 20;
    private static final List<Hint> ALL = List.of(
            new DroppedSamples(),
            new DroppedMeasurements(),
            new EqualRewards(),
            new AllCutOff(),
            new EntropyCollapse(0.001, 0.9, 0.9),
            new GradientExplosion(10, 5),
            new SkippedRows());

    private final Map<String, RecentMetrics> recents = new HashMap<>();
    private final Map<Symptom, Integer> lastSeen = new HashMap<>();

    private final Map<String, PhaseRecipe> phases = new HashMap<>();
    private final List<Hint> ofRecipe;

    /**
     * Creates a watcher for a run with the given phases, and the activities of its components. Metrics from a phase
     * that is not listed are checked against all hints.
     *
     * @param best the metric of {@code checkpoints.best}; empty if there is none
     */
    public Hints(List<PhaseRecipe> phases, List<Activity> activities, String best) {
        this(phases, activities, new Overfitting(!best.isEmpty(), Set.of()), Stream.empty());
    }

    private Hints(List<PhaseRecipe> phases, List<Activity> activities, Hint overfitting, Stream<Hint> ofRewards) {
        Stream<Hint> ofComponents = activities.stream().distinct().map(StaysZero::new);
        ofRecipe = Stream.of(Stream.of(overfitting), ofComponents, ofRewards)
                .flatMap(hints -> hints)
                .toList();
        phases.forEach(phase -> this.phases.put(phase.name(), phase));
    }

    /** Creates a watcher for one part of a run, which also watches each reward channel that a phase optimizes. */
    public static Hints of(Recipe recipe, Recipe run) {
        return new Hints(
                recipe.phases(),
                Components.all(recipe, Component.class).stream()
                        .flatMap(component -> component.watchedActivity().stream())
                        .toList(),
                Overfitting.of(run),
                recipe.phases().stream().flatMap(phase -> ofRewards(recipe, phase)));
    }

    private static Stream<Hint> ofRewards(Recipe recipe, PhaseRecipe phase) {
        if (!(phase instanceof Reinforcement rl) || !rl.trains() || rl.replays()) {
            return Stream.empty();
        }
        return recipe.of(rl).rewards().entrySet().stream()
                .filter(channel -> rl.composer().uses(channel.getKey()))
                .map(channel -> ConstantReward.of(rl, channel.getKey(), channel.getValue()));
    }

    private record Symptom(String node, String phase, Hint hint) {}

    /**
     * Returns the warnings that are new at this step; usually none. After resuming, replay the earlier lines first.
     *
     * @param line the run's next metrics line, in step order
     */
    public List<Warning> next(MetricsLine line) {
        RecentMetrics recent = remember(line);
        PhaseRecipe phase = phases.get(line.phase());
        return causes(candidates(recent).filter(hint -> phase == null || hint.appliesTo(phase)), recent)
                .filter(hint -> !hint.isPassing(recent))
                .flatMap(hint -> hint
                        .seenIn(recent)
                        .filter(text -> begins(new Symptom(line.node(), line.phase(), hint), line.step()))
                        .map(hint::inRun)
                        .map(hint.kind()::of)
                        .stream())
                .toList();
    }

    /** Returns the hints about tools, given the metrics of episodes that were played outside a run. */
    public static List<Warning> ofEpisodes(Map<String, Double> metrics) {
        RecentMetrics recent = new RecentMetrics(new MetricsLine(1, "", "", 0, metrics, List.of()));
        return causes(ofTools(recent), recent)
                .flatMap(hint -> hint.seenIn(recent).map(hint.kind()::of).stream())
                .toList();
    }

    private static Stream<Hint> causes(Stream<Hint> candidates, RecentMetrics recent) {
        List<Hint> seen =
                candidates.filter(hint -> hint.seenIn(recent).isPresent()).toList();
        return seen.stream().filter(hint -> seen.stream().noneMatch(hint::followsFrom));
    }

    private static Stream<Hint> ofTools(RecentMetrics recent) {
        return recent.now().keySet().stream()
                .filter(metric -> metric.startsWith(TOOLS)
                        && metric.substring(TOOLS.length()).endsWith(CALLS))
                .map(metric -> metric.substring(TOOLS.length(), metric.length() - CALLS.length()))
                .flatMap(name -> Stream.of(new FailingTool(name), new ConstantTool(name)));
    }

    private Stream<Hint> candidates(RecentMetrics recent) {
        return Stream.of(ofTools(recent), ALL.stream(), ofRecipe.stream(), RewardKeepsState.of(recent))
                .flatMap(hints -> hints);
    }

    private RecentMetrics remember(MetricsLine line) {
        RecentMetrics known = recents.get(line.node());
        if (known == null || !known.isContinuedBy(line)) {
            RecentMetrics fresh = new RecentMetrics(line);
            recents.put(line.node(), fresh);
            return fresh;
        }
        known.add(line);
        return known;
    }

    private boolean begins(Symptom symptom, int step) {
        Integer before = lastSeen.put(symptom, step);
        return before == null || step - before > QUIET;
    }
}
