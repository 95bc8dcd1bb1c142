package org.waggle.driver.cli.evaluation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Records;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.recipe.resolve.RecipeParts;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.ResolutionContext;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.EnvironmentOption;
import org.waggle.driver.cli.option.GenerationOptions;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.TimeoutOption;
import org.waggle.driver.cli.option.YamlArgument;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.SamplerSpec;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.unread.GenerationSettings;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.LimitKind;
import org.waggle.executor.rollout.inference.EpisodeRunner;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.score.evaluator.CombinedEvaluator;
import org.waggle.executor.score.evaluator.MajorityAtK;
import org.waggle.executor.score.evaluator.MeanScore;
import org.waggle.executor.score.evaluator.PassAtK;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code evaluate --task}. */
final class TaskOptions {
    private static final String REWARDS = "rewards";
    private static final String USUAL_REWARD = "exact-match";
    private static final int USUAL_PROBLEMS = 256;

    /** A worked solution that is cut off scores 0, and short replies do not pay for the room. */
    private static final int USUAL_TOKENS = 1024;

    private static final String GUIDE = "sampler-reward";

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
                            + " that --ranked and --fool evaluate. With --data, it replaces the rewards of the runs.")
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
            defaultValue = "",
            description = "Regular expression that extracts the answer for maj@k: its last match, or that match's"
                    + " first group (default: the final answer).")
    private String answer = "";

    @Option(
            names = "--problems",
            paramLabel = "N",
            description = "Evaluates only the first N problems (default: all of a dataset; 256 of a generated task, or"
                    + " with --fool).")
    private @Nullable Integer problems;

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

    @Option(
            names = "--chat",
            description = "Uses the model's chat template even if it was trained on plain text. By default, prompts are"
                    + " formatted as in training.")
    private boolean chat;

    @Option(
            names = "--system",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "System message; implies --chat. With --data, for the untrained models if there are any.")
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

    /** Returns the model with the prompt settings of its training, unless a flag asks for the chat template. */
    InferenceModel formatted(InferenceModel model) {
        if (environment.isGiven()) {
            EpisodeRunner.requireChatTemplate(model.spec());
        }
        return chat || !system.isEmpty() || environment.isGiven() ? model.chat(system, Map.of()) : model;
    }

    EnvironmentSpec limited(EnvironmentSpec named, SamplingSettings settings) {
        return sampling.limited(named, settings);
    }

    boolean hasSampler() {
        return sampler != null || !samplerReward.isEmpty();
    }

    /** Returns the sampling settings. As in training, a completion gets at most half the context by default. */
    SamplingSettings settings(InferenceModel model, Storage storage) {
        ModelSpec spec = model.spec();
        boolean hasLabels = sampler != null && new SamplerSpec("--sampler", sampler, "", "").hasLabels(storage);
        SamplingSettings settings = environment.isGiven()
                ? sampling.ofEpisodes(model, 1)
                : sampling.settings(
                        spec,
                        model.limitsOfTurns().filter(any -> !hasLabels),
                        USUAL_TOKENS,
                        spec.text().maxPositions() / 2,
                        1);
        GenerationSettings.of(spec.files()).ignoredByEvaluation(settings).ifPresent(ModelOptions::printHint);
        return settings;
    }

    /** Reads the sampler, if there is one. Only {@code --sampler-reward} guides it, and not the verifier. */
    Optional<Sampler> sampler(RunResolutionContext context, ModelSpec model, SamplingSettings settings) {
        if (!hasSampler()) {
            return Optional.empty();
        }
        Sampler read = new SamplerSpec("--sampler", sampler == null ? "plain" : sampler, "--" + GUIDE, samplerReward)
                .read(context, model, settings, samples, new Seed(0))
                .sampler();
        if (!read.usesRewards()) {
            return Optional.of(read);
        }
        if (!Records.components(read.getClass()).containsKey("channel")) {
            throw RunException.input("Invalid --sampler: it has no key channel, so --reward would guide it too");
        }
        return Optional.of((Sampler) Records.with((Record) read, "channel", GUIDE));
    }

    SamplingSettings greedy(InferenceModel model, int usualTokens) {
        return sampling.greedy(model, usualTokens);
    }

    /** Returns {@code --reward}, or the text of the file that it names; empty if it is not set. */
    String rewardYaml() {
        return reward == null ? "" : new YamlArgument(reward).read("--reward", (source, yaml) -> yaml);
    }

    String system() {
        return system;
    }

    boolean statesLength() {
        return isGiven() && sampling.statesLength();
    }

    LimitKind limitKind() {
        return sampling.limitKind();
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
        SortedMap<String, Reward> rewards = new YamlArgument(reward == null ? USUAL_REWARD : reward)
                .read("--reward", reader::rewards)
                .channels();
        return new YamlArgument(task).read("--task", (source, yaml) -> reader.task(source, yaml, rewards));
    }

    /** Returns the keys {@code task} and {@code rewards} of a recipe. */
    YamlNode.Mapping taskAndRewards() {
        YamlNode given = parsed("--task", Objects.requireNonNull(task));
        YamlNode.Mapping keys = RecipeParts.isPart(given, "task")
                ? (YamlNode.Mapping) given
                : new YamlNode.Mapping(new LinkedHashMap<>(Map.of("task", given)), given.place());
        RecordReader.requireKnown(TaskRecipe.class, keys, "");
        keys.values().computeIfAbsent(REWARDS, key -> rewards());
        return keys;
    }

    private YamlNode rewards() {
        if (reward == null && environment.isGiven()) {
            // No default suits both games and tools, and the wrong one would score 0 everywhere.
            throw RunException.input(
                    "Missing value: --reward (--task has no rewards; the environment's own is --reward environment)");
        }
        YamlNode given = parsed("--reward", reward == null ? USUAL_REWARD : reward);
        return RecipeParts.isPart(given, REWARDS)
                ? YamlPath.child(given, REWARDS).orElseThrow()
                : given;
    }

    private static YamlNode parsed(String option, String spec) {
        return new YamlArgument(spec).read(option, RecipeReader::parsed);
    }

    /** Returns the reward that guides the sampler, by its channel; empty if there is none. */
    Map<String, Reward> guide(ResolutionContext context) {
        if (samplerReward.isEmpty()) {
            return Map.of();
        }
        RewardRecipe read = new YamlArgument(samplerReward)
                .read("--" + GUIDE, new RecipeReader(PhasePlugin.components(), context)::rewards);
        String name = read.channels().firstKey();
        Reward only = Objects.requireNonNull(read.rewards().get(name));
        if (!read.equals(RewardRecipe.of(name, only))) {
            throw RunException.input("Invalid --%s: it must be one reward, such as {type: model, model: DIR}", GUIDE);
        }
        return Map.of(GUIDE, only);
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

    int problems() {
        int count = problems == null ? USUAL_PROBLEMS : problems;
        Check.that(count >= 1, "--problems", count, "must be >= 1");
        return count;
    }

    /** Returns an evaluator of pass@k, maj@k and the mean reward on the same completions. */
    Evaluator evaluator(Recipe recipe, SamplingSettings settings, Optional<Sampler> search) {
        String judge = channel(new TreeMap<>(recipe.rewards()));
        boolean isAll = problems == null && DerivedTask.source(recipe.task()) instanceof RowTask;
        int first = isAll ? Integer.MAX_VALUE : problems();
        List<Integer> counts =
                k.isEmpty() ? List.of(1, samples).stream().distinct().toList() : k;
        return new CombinedEvaluator(
                List.of(
                        new PassAtK(first, samples, counts, judge, threshold, settings),
                        new MajorityAtK(first, samples, counts, judge, threshold, answer, settings),
                        new MeanScore(first, samples, judge, settings)),
                search.orElse(null));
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
