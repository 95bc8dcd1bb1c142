package org.waggle.driver.report;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.recipe.NamedSets;
import org.waggle.driver.observe.metrics.Accuracy;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.TransferShare;
import org.waggle.driver.report.chart.Chart;
import org.waggle.driver.report.chart.Chart.Range;
import org.waggle.driver.report.chart.ChartPainter;
import org.waggle.driver.report.chart.ChartSeries;
import org.waggle.executor.score.evaluator.Drift;

/** The charts of a report, in reading order. */
record Plots(RunMetrics run) {
    private static final double GIBIBYTE = 1L << 30;
    private static final double KIBIBYTE = 1 << 10;
    private static final List<String> STAGES = List.of("rollout", "score", "gradient", "update");

    private static final String REFUSED = "exchange/rejected/";
    private static final String DROPPED = "reward/dropped";
    private static final Plot LOSS =
            values("Loss", "loss", ImmutableMap.of("loss", "loss", MetricsLine.VALIDATION_LOSS, "validation loss"));

    /** Matches validation metrics, which are plotted in the charts of their phase's training metrics. */
    private static final Pattern VALIDATION = Pattern.compile("eval/([^/]+|(final|set|rewards|logps|labels)/.*)");

    /** Stages that run only at some steps. They are not plotted, so the chart shows the cost common to all steps. */
    private static final List<String> OCCASIONAL_STAGES = List.of("evaluate", "checkpoint");

    /**
     * Returns the HTML of the main charts, which show whether the model improved in a phase.
     *
     * @param whole the whole run's metrics, whose evaluation just before the phase is the baseline
     */
    String main(RunMetrics whole) {
        Plot first = hasRewards() ? values("Reward", "reward (band: ± 1 std)", rewards()) : LOSS;
        int before = run.lines().get(0).step() - 1;
        RunMetrics evaluated = new RunMetrics(Stream.concat(
                        whole.lines().stream().filter(line -> line.step() == before), run.lines().stream())
                .toList());
        return figures(Stream.of(first))
                + (run.metrics("eval/").isEmpty() ? "" : new Plots(evaluated).heldOut())
                + figures(Stream.of(
                        values("Completion length", "tokens, mean", "completions/mean_length"),
                        values("Turns and tool calls", "per episode, mean", episodes()),
                        shares(
                                "Preference accuracy",
                                "share of pairs",
                                withValidation("rewards/accuracies", "accuracy")),
                        shares("Label accuracy", "share of labels", withValidation("labels/accuracy", "accuracy"))));
    }

    /**
     * Returns the HTML of the held-out evaluation charts. Each evaluator whose reward is not just 0 or 1 gets a chart
     * with its own scale.
     */
    String heldOut() {
        Stream<Plot> graded = run.metrics("eval/").stream()
                .filter(name -> name.endsWith("/mean-score") && run.isGraded(Accuracy.evaluatorOf(name)))
                .map(name -> values(
                        "Held-out reward (%s)".formatted(Accuracy.evaluatorOf(name)), "mean (bars: ± 1 s.e.)", name));
        String known = figures(Stream.of(
                        graded,
                        Stream.of(
                                new Plot("Held-out accuracy", "pass@1 (bars: ± 1 s.e.)", Range.SHARE, 1, accuracies())),
                        Stream.of(values("Validation loss by set", "loss", setLosses())),
                        drift(Drift.PERPLEXITY, "Perplexity", "under the initial model"),
                        drift(Drift.KL, "KL from the initial model", "nats per completion"))
                .flatMap(plots -> plots));
        return known.isEmpty() ? figures(otherEvaluations()) : known;
    }

    /** Plots each metric of evaluations that have neither an accuracy nor a reward, such as a job's. */
    private Stream<Plot> otherEvaluations() {
        return run.metrics("eval/").stream()
                .filter(name ->
                        !name.endsWith("_se") && !VALIDATION.matcher(name).matches())
                .map(name -> values(name.substring("eval/".length()), "value", name));
    }

    private Stream<Plot> drift(String metric, String title, String unit) {
        return run.metrics("eval/").stream()
                .filter(name -> name.endsWith("/" + metric))
                .map(name -> values("%s (%s)".formatted(title, Accuracy.evaluatorOf(name)), unit, name));
    }

    /** Returns the HTML of a phase's diagnostic charts, which supplement its main charts. */
    String diagnostics() {
        return figures(Stream.concat(learning(), training()).filter(plot -> hasRewards() || !plot.equals(LOSS)));
    }

    /** Returns the HTML of the time and memory charts. */
    String system() {
        return run.nodes().stream()
                        .flatMap(node -> stages(node).stream())
                        .map(ChartPainter::stacked)
                        .collect(Collectors.joining())
                + figures(machine());
    }

    private String figures(Stream<Plot> plots) {
        return plots.flatMap(plot -> plot.chart(run).stream())
                .map(ChartPainter::lines)
                .collect(Collectors.joining());
    }

    private boolean hasRewards() {
        return !run.metrics("reward/").isEmpty();
    }

    private boolean isEverPositive(String metric) {
        return run.lines().stream().anyMatch(line -> line.number(metric).orElse(0) > 0);
    }

    private Stream<Plot> learning() {
        return Stream.of(
                values(
                        "Dropped completions",
                        "completions whose reward failed",
                        isEverPositive(DROPPED) ? Map.of(DROPPED, "dropped") : Map.of()),
                values("Reward of own and external groups", "reward", "exchange/training_reward"),
                shares("Requested external groups found", "share", Map.of("exchange/filled", "found")),
                values("Rejected external groups", "groups", refused()),
                values("Log-probability of external tokens", "nats per token", "exchange/external_logp"),
                shares("Episodes cut off by a limit", "share", Map.of("episodes/truncated", "cut off")),
                shares("Token accuracy", "share of tokens", withValidation("mean_token_accuracy", "accuracy")),
                values("Reward margin", "chosen - rejected", withValidation("rewards/margins", "margin")),
                values("Entropy", "nats per token", "entropy"),
                shares(
                        "Completions truncated at max-tokens",
                        "share",
                        Map.of("completions/clipped_ratio", "truncated")));
    }

    private Stream<Plot> training() {
        return Stream.of(
                values("KL to the reference policy", "nats per token", "kl"),
                values("Gradient norm", "global L2 norm", "grad_norm"),
                LOSS,
                values("Learning rate", "learning rate", "lr"),
                values(
                        "Clipped ratios",
                        "share of tokens",
                        ImmutableMap.of("clip_ratio/low_mean", "low", "clip_ratio/high_mean", "high")),
                shares(
                        "Learning signal",
                        "share",
                        ImmutableMap.of(
                                "frac_reward_zero_std",
                                "groups of equal rewards",
                                "selected_ratio",
                                "samples selected")));
    }

    private Stream<Plot> machine() {
        return Stream.of(
                values("Throughput", "tokens per second", "tokens_per_second"),
                shares("Moving gradients and weights", "share of a step", Map.of(TransferShare.METRIC, "transfers")),
                new Plot(
                        "Memory",
                        "GiB resident, peak",
                        Range.VALUES,
                        1 / GIBIBYTE,
                        Map.of("memory/peak_rss", "memory")),
                new Plot(
                        "Task results to the driver",
                        "KiB per step",
                        Range.VALUES,
                        1 / KIBIBYTE,
                        Map.of("driver/result_bytes", "results")));
    }

    /** Returns a chart of step time by stage. The remainder, "other", is driver and Spark overhead. */
    private Optional<Chart> stages(String node) {
        List<MetricsLine> lines = run.with(node, "time/step");
        if (lines.isEmpty()) {
            return Optional.empty();
        }
        double[] steps = lines.stream().mapToDouble(MetricsLine::step).toArray();
        List<ChartSeries> series = new ArrayList<>();
        STAGES.forEach(
                stage -> series.add(ChartSeries.line(stage, steps, RunMetrics.values(lines, "time/" + stage, 1))));
        series.add(ChartSeries.line(
                "other", steps, lines.stream().mapToDouble(Plots::other).toArray()));
        return Optional.of(new Chart("Time by stage", "step", "seconds per step", series, run.phases(), Range.VALUES));
    }

    private static double other(MetricsLine line) {
        double stages = Stream.concat(STAGES.stream(), OCCASIONAL_STAGES.stream())
                .mapToDouble(stage -> line.number("time/" + stage).orElse(0))
                .sum();
        return Math.max(0, line.number("time/step").orElse(0) - stages);
    }

    /** Returns legend labels for the mean reward, and for each channel if there are several. */
    private Map<String, String> rewards() {
        Map<String, String> labels = new LinkedHashMap<>(Map.of("reward/mean", "mean"));
        List<String> channels = run.metrics("reward/").stream()
                .filter(name -> !List.of("reward/mean", "reward/std", DROPPED).contains(name))
                .toList();
        if (channels.size() > 1) {
            channels.forEach(name -> labels.put(name, name.substring("reward/".length())));
        }
        return labels;
    }

    private static Map<String, String> episodes() {
        return ImmutableMap.of(
                "episodes/turns", "turns", "episodes/tool_calls", "tool calls", "episodes/tool_errors", "tool errors");
    }

    /** Returns legend labels for the rollout groups from swarm peers that were rejected, one per reason. */
    private Map<String, String> refused() {
        Map<String, String> labels = new LinkedHashMap<>();
        run.metrics(REFUSED).forEach(name -> labels.put(name, name.substring(REFUSED.length())));
        return labels;
    }

    private Map<String, String> setLosses() {
        String prefix = "eval/" + NamedSets.PREFIX;
        Map<String, String> labels = new LinkedHashMap<>();
        run.metrics(prefix).stream()
                .filter(name -> name.matches(prefix + "[^/]+/loss"))
                .forEach(name -> labels.put(name, name.substring(prefix.length(), name.lastIndexOf('/'))));
        return labels;
    }

    private Map<String, String> accuracies() {
        Map<String, String> labels = new LinkedHashMap<>();
        run.metrics("eval/").stream()
                .filter(Accuracy::isName)
                .filter(name -> isEverPositive(name) || !run.isGraded(Accuracy.evaluatorOf(name)))
                .sorted(Comparator.comparing(Accuracy::evaluatorOf))
                .forEach(name -> labels.put(name, Accuracy.evaluatorOf(name)));
        return labels;
    }

    private static Map<String, String> withValidation(String metric, String label) {
        return ImmutableMap.of(metric, label, "eval/" + metric, "validation " + label);
    }

    private static Plot values(String title, String unit, String metric) {
        return values(title, unit, Map.of(metric, title.toLowerCase(Locale.ROOT)));
    }

    private static Plot values(String title, String unit, Map<String, String> labels) {
        return new Plot(title, unit, Range.VALUES, 1, labels);
    }

    private static Plot shares(String title, String unit, Map<String, String> labels) {
        return new Plot(title, unit, Range.SHARE, 1, labels);
    }
}
