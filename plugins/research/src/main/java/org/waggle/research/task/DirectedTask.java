package org.waggle.research.task;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.PromptTemplate;
import org.waggle.executor.prompt.task.Rephrased;
import org.waggle.executor.prompt.task.TaskWrapper;
import org.waggle.research.composer.DirectionalSum;

/**
 * Adds a trade-off between two rewards to each problem of another task: at angle θ, their weights are cos θ and sin θ.
 * The prompt states the weights in hundredths, and the {@code directional} composer applies them. One policy thus
 * learns every trade-off, and the user chooses one at inference time.
 *
 * <p>Paper: Directional Preference Alignment (arXiv:2402.18571), which trains on angles from -45° to 45° and puts the
 * direction in the system prompt. Angles are integer degrees, sampled independently for each problem.
 */
@Doc("Wraps a task and states weights for two rewards in each prompt, for the directional composer.")
public record DirectedTask(
        @Doc("Source task, such as a dataset. In a conversation, the weights go into the last user message.")
        Task task,

        @Doc("Names of the two rewards; at 0 degrees only the first counts, at 90 only the second.")
        List<String> rewards,

        @Default("-45") @Doc("Minimum angle in degrees, >= -180.")
        int from,

        @Default("45") @Doc("Maximum angle in degrees, from the minimum to 180.")
        int to,

        @Default("\"{prompt}\\nYour response should maximize weighted rating = {direction}\"")
        @Doc("Prompt template with the placeholders {prompt} and {direction}, which becomes text such as correct*87"
                + " + brief*50.")
        String prompt)
        implements DerivedTask, TaskWrapper {
    public DirectedTask {
        Check.that(
                !(task instanceof DirectedTask),
                "task",
                task.getClass().getSimpleName(),
                "must not already have a direction");
        rewards = List.copyOf(rewards);
        Check.that(
                rewards.size() == 2 && !rewards.get(0).equals(rewards.get(1)),
                "rewards",
                rewards,
                "must have exactly two entries");
        Check.that(from >= -180 && from <= to && to <= 180, "from", from, "must be from -180 to at most to " + to);
        PromptTemplate.check(prompt, "prompt", "direction");
    }

    @Override
    public long size(Split split) {
        return task.size(split);
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        Seed own = split == Split.TRAIN ? seed : new Seed(0).at("held-out");
        return directed(
                task.problem(seed, split, index),
                from + (int) own.at("direction").at(index).below(to - from + 1L));
    }

    private Problem directed(Problem problem, int degrees) {
        double first = Math.cos(Math.toRadians(degrees));
        double second = Math.sin(Math.toRadians(degrees));
        Map<String, String> extra = new HashMap<>(problem.extra());
        extra.put(DirectionalSum.column(rewards.get(0)), Double.toString(first));
        extra.put(DirectionalSum.column(rewards.get(1)), Double.toString(second));
        String direction = "%s*%d + %s*%d"
                .formatted(rewards.get(0), Math.round(100 * first), rewards.get(1), Math.round(100 * second));
        String question = new PromptTemplate(prompt)
                .filled(new TreeMap<>(Map.of("direction", direction, "prompt", problem.prompt())));
        return Rephrased.of(
                new Problem(problem.id() + " at " + degrees, problem.prompt(), problem.chat(), problem.answer(), extra),
                question);
    }

    @Override
    public TrainingSignal signal() {
        return TrainingSignal.REWARDS;
    }

    @Override
    public boolean keepsColumns() {
        return true;
    }

    @Override
    public DerivedTask over(Task other) {
        return new DirectedTask(other, rewards, from, to, prompt);
    }

    @Override
    public Set<String> optionalColumns() {
        return task.optionalColumns();
    }
}
