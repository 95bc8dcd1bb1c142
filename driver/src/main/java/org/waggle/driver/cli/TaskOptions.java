package org.waggle.driver.cli;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.RecipeReader;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.spi.Reward;
import org.waggle.driver.evaluation.TaskEvaluation;
import org.waggle.executor.evaluator.MajorityAtK;
import org.waggle.executor.evaluator.PassAtK;
import org.waggle.executor.evaluator.Together;
import org.waggle.executor.inference.Generator;
import org.waggle.executor.inference.InferenceModel;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code evaluate --task} measures, and how. */
final class TaskOptions {
    @Option(
            names = "--task",
            paramLabel = "SPEC",
            description = "Measures on this task: YAML or a file of it, a task or task and rewards.")
    private @Nullable String task;

    @Option(
            names = "--reward",
            paramLabel = "SPEC",
            description =
                    "Judges a task that is given without rewards (default: exact-match), and is what --ranked and --fool measure.")
    private @Nullable String reward;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "Seconds that a reward may take for the answers of a problem (default: ${DEFAULT-VALUE}).")
    private int timeout;

    @Option(
            names = "--channel",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Reward that says what is correct, where there are several.")
    private String channel = "";

    @Option(
            names = "--threshold",
            defaultValue = "1",
            description = "Score from which a completion is correct (default: ${DEFAULT-VALUE}).")
    private double threshold;

    @Option(
            names = "--answer",
            paramLabel = "REGEX",
            defaultValue = "(?s).+",
            description =
                    "Its last match, or first group, is the answer that votes in maj@k (default: all of the text).")
    private String answer = "";

    @Option(
            names = "--problems",
            defaultValue = "256",
            description =
                    "Held-out problems, or any if none are held out, from the first (default: ${DEFAULT-VALUE} or all).")
    private int problems;

    @Option(
            names = "--samples",
            defaultValue = "8",
            description = "Completions of each problem (default: ${DEFAULT-VALUE}).")
    private int samples;

    @Option(names = "--k", split = ",", description = "The k of pass@k and maj@k (default: 1 and --samples).")
    private List<Integer> k = List.of();

    @Option(names = "--chat", description = "Puts each prompt to the model as a user message of its chat template.")
    private boolean chat;

    @Option(
            names = "--system",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "System message before it, with --chat.")
    private String system = "";

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    @Mixin
    private GenerationOptions sampling = new GenerationOptions();

    boolean isGiven() {
        return task != null;
    }

    /** Applies the prompt format of the options. */
    InferenceModel formatted(InferenceModel model) {
        return chat ? model.chat(system, Map.of()) : model.plain();
    }

    boolean json() {
        return json;
    }

    double threshold() {
        return threshold;
    }

    int timeout() {
        return timeout;
    }

    /** Task and rewards. */
    TaskRecipe recipe() {
        if (task == null) {
            throw RunException.input("Missing value: --task");
        }
        RecipeReader reader = RecipeOptions.parts();
        SortedMap<String, Reward> rewards = new Spec(reward == null ? "exact-match" : reward)
                .read("--reward", reader::rewards)
                .channels();
        return new Spec(task).read("--task", (source, yaml) -> reader.task(source, yaml, rewards));
    }

    /** What --reward says, or with --channel one of its rewards; empty if there is no such option. */
    Optional<RewardRecipe> judge() {
        return Optional.ofNullable(reward)
                .map(spec -> new Spec(spec).read("--reward", RecipeOptions.parts()::rewards))
                .map(read -> channel.isEmpty() ? read : only(read.channels()));
    }

    /** The reward that says what is correct, alone. */
    RewardRecipe only(SortedMap<String, Reward> channels) {
        String name = channel(channels);
        return new RewardRecipe(
                Map.of(name, Objects.requireNonNull(channels.get(name))),
                (group, said, context) -> Objects.requireNonNull(said.get(name)).values());
    }

    /** How many problems are measured on: as many as asked for, or all. */
    int asked(TaskRecipe recipe) {
        Check.that(problems >= 1, "--problems", problems, "must be >= 1");
        return (int) Math.min(problems, recipe.task().size(TaskEvaluation.split(recipe)));
    }

    /**
     * pass@k and maj@k of the same completions.
     *
     * @param seed seed of the problems
     */
    Together evaluator(TaskRecipe recipe, Generator model, Seed seed) {
        String judge = channel(recipe.channels());
        List<Integer> counts =
                k.isEmpty() ? List.of(1, samples).stream().distinct().toList() : k;
        int asked = asked(recipe);
        int room = model.room(TaskEvaluation.problems(recipe, asked, seed));
        SamplingSettings settings = sampling.settings(model.generation(), room, 1);
        return new Together(List.of(
                new PassAtK(asked, samples, counts, judge, threshold, settings),
                new MajorityAtK(asked, samples, counts, judge, threshold, answer, settings)));
    }

    private String channel(SortedMap<String, Reward> channels) {
        if (channel.isEmpty() && channels.size() == 1) {
            return channels.firstKey();
        }
        if (!channels.containsKey(channel)) {
            throw RunException.input("Invalid --channel: '%s' (must be one of %s)", channel, channels.keySet());
        }
        return channel;
    }
}
