package org.waggle.executor.score.evaluator;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Completion;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Split;
import org.waggle.common.data.StopReason;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;

/**
 * Runs several evaluators on the same completions, for {@code evaluate --task}, and adds the share of them that were
 * cut off. If the task holds nothing out, it takes the training problems.
 *
 * @param evaluators at least one, all with the same problems, sample count and sampling settings
 * @param sampler the sampler to evaluate with; null for plain sampling
 */
public record CombinedEvaluator(
        List<Evaluator> evaluators, @Nullable Sampler sampler) implements EvaluatorWrapper {
    private static final String CUT_OFF = "cut-off";

    public CombinedEvaluator {
        evaluators = List.copyOf(evaluators);
    }

    @Override
    public Evaluator evaluator() {
        return evaluators.get(0);
    }

    @Override
    public Split split(Task task) {
        return splitOf(task);
    }

    /** Returns the held-out split, or the training split if nothing is held out. */
    public static Split splitOf(Task task) {
        return task.size(Split.HELD_OUT) > 0 ? Split.HELD_OUT : Split.TRAIN;
    }

    @Override
    public Optional<Sampler> search() {
        return Optional.ofNullable(sampler);
    }

    @Override
    public SortedSet<String> metrics() {
        return Stream.concat(Stream.of(CUT_OFF), evaluators.stream().flatMap(evaluator -> evaluator.metrics().stream()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        SortedMap<String, Double> all = new TreeMap<>();
        evaluators.forEach(evaluator -> all.putAll(evaluator.measure(group)));
        List<Completion> completions = group.group().completions();
        long cut = completions.stream()
                .filter(each -> each.stop() == StopReason.LENGTH)
                .count();
        all.put(CUT_OFF, (double) cut / completions.size());
        return all;
    }

    @Override
    public boolean readsChannel(String name) {
        return evaluators.stream().anyMatch(evaluator -> evaluator.readsChannel(name));
    }

    @Override
    public String objection(Collection<String> channels) {
        return evaluators.stream()
                .map(evaluator -> evaluator.objection(channels))
                .filter(error -> !error.isEmpty())
                .findFirst()
                .orElse("");
    }
}
