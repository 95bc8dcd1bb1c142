package org.waggle.flow.method;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Moments;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.StepContext;

/** The moments of each prompt's rewards over the latest steps, kept in a component's state as AGE/STATISTIC/PROBLEM. */
final class PromptHistory {
    static final String DOC = "Earlier steps whose rewards count, in [0, 1000].";
    private static final int MAX_STEPS = 1000;
    private static final String COUNT = "/count/";

    private PromptHistory() {}

    static void check(int history) {
        Check.that(history >= 0 && history <= MAX_STEPS, "history", history, "must be in [0, 1000]");
    }

    /** Returns the reward moments of each prompt in the batch, pooled over this step and the stored earlier steps. */
    static SortedMap<String, Moments> pooled(List<GroupSummary> batch, StepContext context, int history) {
        SortedMap<String, Moments> pooled = current(batch);
        SortedMap<String, Double> state = context.state();
        pooled.replaceAll((problem, now) -> IntStream.rangeClosed(1, history)
                .filter(age -> state.containsKey(age + COUNT + problem))
                .mapToObj(age -> Moments.ofNumbers(name -> state.getOrDefault(age + "/" + name + "/" + problem, 0.0)))
                .reduce(now, Moments::and));
        return pooled;
    }

    /** Returns the state with the batch added and the oldest step removed. */
    static SortedMap<String, Double> after(List<GroupSummary> batch, StepContext context, int history) {
        SortedMap<String, Double> state = new TreeMap<>();
        context.state().forEach((key, value) -> {
            int slash = key.indexOf('/');
            int age = Integer.parseInt(key.substring(0, slash)) + 1;
            if (age <= history) {
                state.put(age + key.substring(slash), value);
            }
        });
        if (history > 0) {
            current(batch)
                    .forEach((problem, moments) -> moments.numbers()
                            .forEach((name, number) -> state.put("1/" + name + "/" + problem, number)));
        }
        return state;
    }

    private static SortedMap<String, Moments> current(List<GroupSummary> batch) {
        SortedMap<String, Moments> moments = new TreeMap<>();
        batch.stream()
                .filter(group -> !group.samples().isEmpty())
                .forEach(group -> moments.merge(group.problem(), Moments.of(group.rewards()), Moments::and));
        return moments;
    }
}
