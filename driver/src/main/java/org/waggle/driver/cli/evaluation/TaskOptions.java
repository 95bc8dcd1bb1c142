package org.waggle.driver.cli.evaluation;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.ResolutionContext;
import org.waggle.common.spi.Reward;
import org.waggle.driver.cli.option.EnvironmentOption;
import org.waggle.driver.cli.option.GenerationOptions;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.TimeoutOption;
import org.waggle.driver.cli.option.YamlArgument;
import org.waggle.driver.run.evaluation.TaskEvaluation;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.SamplerSpec;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.evaluator.CombinedEvaluator;
import org.waggle.executor.evaluator.MajorityAtK;
import org.waggle.executor.evaluator.PassAtK;
import org.waggle.executor.inference.EpisodeRunner;
import org.waggle.executor.inference.InferenceGenerator;
import org.waggle.executor.inference.InferenceModel;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.score.SamplerRunner;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code evaluate --task}. */
final class TaskOptions {
    @Option(
            names = "--task",
            paramLabel = "SPEC",
            description = "Task to evaluate on, as inline YAML or a YAML file: a task, or the keys task and rewards.")
    private @Nullable String task;

    @Option(
            names = "--reward",
            paramLabel = "SPEC",
            description =
                    "Reward for a task that has none (default: exact-match; none with --environment), or the reward"
                            + " that --ranked and --fool evaluate.")
    private @Nullable String reward;

    @Mixin
    private TimeoutOption timeout;

    @Option(
            names = "--channel",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Name of the reward that determines correctness, if there are several.")
    private String channel = "";

    @Option(
            names = "--threshold",
            paramLabel = "N",
            defaultValue = "1",
            description = "Minimum score of a correct completion (default: ${DEFAULT-VALUE}).")
    private double threshold;

    @Option(
            names = "--answer",
            paramLabel = "REGEX",
            defaultValue = "(?s).+",
            description = "Regular expression that extracts the answer for maj@k: its last match, or that match's"
                    + " first group (default: the whole completion).")
    private String answer = "";

    @Option(
            names = "--problems",
            paramLabel = "N",
            defaultValue = "256",
            description = "Evaluates the first N held-out problems, or training problems if none are held out"
                    + " (default: up to ${DEFAULT-VALUE}).")
    private int problems;

    @Option(
            names = "--samples",
            paramLabel = "N",
            defaultValue = "8",
            description = "Completions per problem (default: ${DEFAULT-VALUE}).")
    private int samples;

    @Option(
            names = "--k",
            paramLabel = "N",
            split = ",",
            description = "Values of k for pass@k and maj@k (default: 1 and --samples).")
    private List<Integer> k = List.of();

    @Option(names = "--chat", description = "Formats each prompt as a user message with the model's chat template.")
    private boolean chat;

    @Option(names = "--system", paramLabel = "TEXT", defaultValue = "", description = "System message for --chat.")
    private String system = "";

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    @Option(
            names = "--sampler",
            paramLabel = "SPEC",
            description =
                    "A sampler as in a recipe, such as best-of-n. Each of --samples is then one search, and its cost"
                            + " is reported.")
    private @Nullable String sampler;

    @Option(
            names = "--sampler-reward",
            paramLabel = "SPEC",
            description = "The reward that the sampler optimizes, such as a reward model.")
    private String samplerReward = "";

    @Mixin
    private GenerationOptions sampling = new GenerationOptions();

    @Mixin
    private EnvironmentOption environment = new EnvironmentOption();

    EnvironmentOption environment() {
        return environment;
    }

    boolean isGiven() {
        return task != null;
    }

    /**
     * Returns the model with chat prompts if {@code --chat} or an environment is given, and otherwise with plain-text
     * prompts.
     */
    InferenceModel formatted(InferenceModel model) {
        if (environment.isGiven()) {
            EpisodeRunner.requireChatTemplate(model.spec());
        }
        return chat || environment.isGiven() ? model.chat(system, Map.of()) : model.plain();
    }

    boolean hasSampler() {
        return sampler != null || !samplerReward.isEmpty();
    }

    /** Reads the sampler, if there is one; see {@link SamplerSpec#read}. */
    Optional<SamplerRunner> sampler(
            RunResolutionContext context, ModelSpec model, SamplingSettings settings, Seed seed) {
        SamplerSpec spec =
                new SamplerSpec("--sampler", sampler == null ? "plain" : sampler, "--sampler-reward", samplerReward);
        return hasSampler() ? Optional.of(spec.read(context, model, settings, samples, seed)) : Optional.empty();
    }

    boolean json() {
        return json;
    }

    double threshold() {
        return threshold;
    }

    int timeout() {
        return timeout.seconds();
    }

    /** Parses the task and its rewards; the context detects the columns of a dataset. */
    TaskRecipe recipe(ResolutionContext context) {
        if (task == null) {
            throw RunException.input("Missing value: --task");
        }
        RecipeReader reader = new RecipeReader(PhasePlugin.components(), context);
        SortedMap<String, Reward> rewards = new YamlArgument(reward == null ? "exact-match" : reward)
                .read("--reward", reader::rewards)
                .channels();
        if (reward == null && environment.isGiven()) {
            // No default suits both games and tools, and the wrong one would score 0 everywhere.
            return new YamlArgument(task).read("--task", (source, yaml) -> reader.task(source, yaml, new TreeMap<>()));
        }
        return new YamlArgument(task).read("--task", (source, yaml) -> reader.task(source, yaml, rewards));
    }

    /** Parses {@code --reward}, narrowed to {@code --channel} if that is set; empty without {@code --reward}. */
    Optional<RewardRecipe> judge() {
        return Optional.ofNullable(reward)
                .map(spec -> new YamlArgument(spec).read("--reward", RecipeOptions.parts()::rewards))
                .map(read -> channel.isEmpty() ? read : only(read.channels()));
    }

    /** Returns a recipe with only the reward that determines correctness. */
    RewardRecipe only(SortedMap<String, Reward> channels) {
        String name = channel(channels);
        return new RewardRecipe(
                Map.of(name, Objects.requireNonNull(channels.get(name))),
                (group, scores, context) ->
                        Objects.requireNonNull(scores.get(name)).values());
    }

    /** Returns {@code --problems}, capped at the size of the split. */
    int problemCount(TaskRecipe recipe) {
        Check.that(problems >= 1, "--problems", problems, "must be >= 1");
        return (int) Math.min(problems, recipe.task().size(TaskEvaluation.split(recipe)));
    }

    /**
     * Returns an evaluator of pass@k and maj@k on the same completions.
     *
     * @param seed seed of the problems
     */
    CombinedEvaluator evaluator(TaskRecipe recipe, InferenceGenerator model, Seed seed) {
        String judge = channel(recipe.channels());
        List<Integer> counts =
                k.isEmpty() ? List.of(1, samples).stream().distinct().toList() : k;
        int requested = problemCount(recipe);
        int room = model.remainingContext(TaskEvaluation.problems(recipe, requested, seed));
        SamplingSettings settings =
                environment.isGiven() ? sampling.ofEpisodes(model, 1) : sampling.settings(model.generation(), room, 1);
        return new CombinedEvaluator(List.of(
                new PassAtK(requested, samples, counts, judge, threshold, settings),
                new MajorityAtK(requested, samples, counts, judge, threshold, answer, settings)));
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
