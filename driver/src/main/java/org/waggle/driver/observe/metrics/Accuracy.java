package org.waggle.driver.observe.metrics;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Held-out score of one evaluator: its pass@1 or its mean reward.
 *
 * @param metric name of the metric, {@code eval/EVALUATOR/METRIC}
 * @param value mean over the held-out problems; in [0, 1] for pass@1
 * @param standardError its standard error over problems; 0 if it isn't known
 */
public record Accuracy(String metric, double value, double standardError) {
    private static final String PREFIX = "eval/";
    private static final String SUFFIX = "/pass@1";
    private static final String MEAN_SUFFIX = "/mean-score";

    /** Whether a metric of that name is a pass@1: {@code eval/EVALUATOR/pass@1}. */
    public static boolean isName(String metric) {
        return isName(metric, SUFFIX);
    }

    private static boolean isName(String metric, String suffix) {
        return metric.startsWith(PREFIX)
                && metric.endsWith(suffix)
                && metric.length() > PREFIX.length() + suffix.length();
    }

    /**
     * Returns the name of the metric that summarizes an evaluation. Uses the alphabetically first evaluator with a
     * pass@1, else the first with a mean reward. Prefers that evaluator's mean reward to its pass@1: they are equal for
     * a 0/1 reward, but pass@1 stays at 0 for a graded reward that never reaches the threshold. The default evaluator
     * of one among several rewards gives way to that of their sum.
     */
    static Optional<String> headline(Set<String> metrics) {
        return first(metrics, SUFFIX)
                .map(pass -> {
                    String own = evaluatorOf(pass);
                    return Stream.of(own.replaceFirst("^held-out-.*", "held-out"), own)
                            .map(evaluator -> PREFIX + evaluator + MEAN_SUFFIX)
                            .filter(metrics::contains)
                            .findFirst()
                            .orElse(pass);
                })
                .or(() -> first(metrics, MEAN_SUFFIX));
    }

    /**
     * Returns the name of each evaluator's {@link #headline} metric, in alphabetical order. Omits metrics that are
     * broken down by a dataset column.
     */
    static List<String> headlines(Set<String> metrics) {
        Map<String, Set<String>> byEvaluator = metrics.stream()
                .filter(name -> isName(name, SUFFIX) || isName(name, MEAN_SUFFIX))
                .filter(name -> !evaluatorOf(name).contains("/"))
                .collect(Collectors.groupingBy(Accuracy::evaluatorOf, TreeMap::new, Collectors.toSet()));
        return byEvaluator.values().stream()
                .flatMap(own -> headline(own).stream())
                .toList();
    }

    private static Optional<String> first(Set<String> metrics, String suffix) {
        return metrics.stream().filter(name -> isName(name, suffix)).min(Comparator.comparing(Accuracy::evaluatorOf));
    }

    /** Returns the evaluator in {@code eval/EVALUATOR/METRIC}. */
    public static String evaluatorOf(String metric) {
        return metric.substring(PREFIX.length(), metric.lastIndexOf('/'));
    }

    static Accuracy of(String metric, Map<String, Double> numbers) {
        return new Accuracy(
                metric, numbers.getOrDefault(metric, Double.NaN), numbers.getOrDefault(metric + "_se", 0.0));
    }

    /** Returns the name of the evaluator. */
    public String evaluator() {
        return evaluatorOf(metric);
    }

    /** Returns the METRIC of {@code eval/EVALUATOR/METRIC}, which may have slashes itself. */
    public String withinEvaluator() {
        return metric.replaceFirst("^" + PREFIX + "[^/]+/", "");
    }

    /** The accuracy with two decimals, and its standard error where there is one: {@code 0.47 ± 0.03}. */
    public String text() {
        return NumberText.withError(value, standardError, 2);
    }
}
