package org.waggle.executor.score.evaluator;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.Evaluator;

/**
 * Adds the policy's distance from the initial model π₀ to another evaluator's metrics, on the same completions y.
 *
 * <p>{@code perplexity} is exp(−Σ log π₀(y|x) / Σ |y|) per prompt, averaged geometrically over prompts.
 * {@code sequence-kl} is the mean of log π(y|x) − log π₀(y|x), in nats per completion. It estimates KL(π ‖ π₀), without
 * bias if sampling is neither greedy nor truncated by top-k, top-p, min-p or min-tokens.
 */
@Doc("Adds to another evaluator's metrics the completions' perplexity under the initial model, and the KL"
        + " divergence from that model in nats per completion (sequence-kl).")
public record Drift(
        @Default("mean-score") @Doc("Evaluator whose completions are measured.")
        Evaluator evaluator) implements EvaluatorWrapper {
    /** Name of the perplexity metric. */
    public static final String PERPLEXITY = "perplexity";

    /** Name of the KL divergence metric. */
    public static final String KL = "sequence-kl";

    private static final List<String> ADDED = List.of(PERPLEXITY, KL);

    /**
     * Returns the metric names with the added metrics last, because by default the best checkpoint is the one that
     * maximizes the first metric.
     */
    @Override
    public SortedSet<String> metrics() {
        SortedSet<String> metrics = new TreeSet<>(
                Comparator.<String, Boolean>comparing(ADDED::contains).thenComparing(Comparator.naturalOrder()));
        metrics.addAll(evaluator.metrics());
        metrics.addAll(ADDED);
        return metrics;
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        List<Completion> completions = group.group().completions();
        int tokens = completions.stream().mapToInt(Completion::sampledLength).sum();
        SortedMap<String, Double> measured = new TreeMap<>(evaluator.measure(group));
        measured.put(PERPLEXITY, Math.exp(-sum(completions, Completion.INITIAL_LOGP) / tokens));
        measured.put(KL, sum(completions, Completion.INITIAL_LOG_RATIO) / completions.size());
        return measured;
    }

    private static double sum(List<Completion> completions, String name) {
        return completions.stream()
                .map(completion -> Objects.requireNonNull(completion.extra().get(name), "Missing value: " + name))
                .mapToDouble(Double::parseDouble)
                .sum();
    }

    @Override
    public boolean usesInitialModel() {
        return true;
    }

    @Override
    public boolean usesGeometricMean(String metric) {
        return metric.equals(PERPLEXITY) || evaluator.usesGeometricMean(metric);
    }
}
