package org.waggle.driver.cli.evaluation;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.recipe.resolve.ResolutionContext;
import org.waggle.common.spi.Task;
import org.waggle.driver.cli.option.TaskFiles;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.run.evaluation.Measurements;
import org.waggle.driver.run.evaluation.RankedAnswers;
import org.waggle.driver.run.evaluation.RankingMetric;
import org.waggle.driver.run.evaluation.RankingProtocol;
import org.waggle.driver.run.evaluation.TextScorer;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.score.evaluator.CombinedEvaluator;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Evaluates the reward that the options of {@code evaluate} name, on labelled completions or on a task. */
public final class RewardEvaluation {
    /** The option that names a file of labelled completions. */
    public static final String RANKED = "--ranked";

    private static final String REWARD = "--reward";
    private static final String THRESHOLD = "--threshold";
    private static final Set<String> COMMON_OPTIONS = Set.of("--json", "--seed", "--jars", "--stacktrace", THRESHOLD);
    private static final Set<String> REWARD_OPTIONS =
            Set.of(REWARD, "--channel", "--timeout", "--model", "--checkpoint", "--node", "--conf");
    private static final Set<String> TASK_OPTIONS = Set.of("--task", "--problems", "--master");

    private final ParseResult parsed;
    private final TaskOptions options;
    private final Seed seed;
    private final Supplier<Optional<ModelSpec>> tokenizerModel;
    private final TaskFiles files;
    private final ResolutionContext resolution;

    /**
     * A reward with the problems to test it on.
     *
     * @param threshold the minimum score that counts as accepted
     * @param seed seeds the reward and the task
     */
    public record OnTask(Task task, List<Problem> problems, TextScorer scorer, double threshold, Seed seed) {}

    RewardEvaluation(
            ParseResult parsed,
            TaskOptions options,
            Seed seed,
            Supplier<Optional<ModelSpec>> tokenizerModel,
            TaskFiles files,
            ResolutionContext resolution) {
        this.parsed = parsed;
        this.options = options;
        this.seed = seed;
        this.tokenizerModel = tokenizerModel;
        this.files = files;
        this.resolution = resolution;
    }

    /** Returns whether {@code --ranked} is set. */
    public boolean isRanked() {
        return parsed.hasMatchedOption(RANKED);
    }

    /** Returns whether an option of the command, such as {@code --reward}, is set. */
    public boolean has(String option) {
        return parsed.hasMatchedOption(option);
    }

    /** Returns whether {@code --json} is set. */
    public boolean printsJson() {
        return options.json();
    }

    /**
     * Measures how well the reward ranks the completions of {@code --ranked}, which must be set. Returns a table or
     * JSON.
     *
     * @param extraOptions the options that request the {@code extra} metrics
     * @throws RunException if an option is set that does not apply
     */
    public String ranked(Set<String> extraOptions, List<RankingMetric> extra) {
        return ranked(extraOptions, extra, RankingProtocol.STANDARD);
    }

    /** Like {@link #ranked(Set, List)}, with another layout of the file or another way to ask the reward. */
    public String ranked(Set<String> extraOptions, List<RankingMetric> extra, RankingProtocol protocol) {
        if (parsed.hasMatchedOption(REWARD)) {
            allowOnly(RANKED, Stream.of(Set.of(RANKED), extraOptions, REWARD_OPTIONS));
        } else {
            allowOnly(RANKED + " without " + REWARD, Stream.of(Set.of(RANKED), extraOptions));
        }
        Optional<ModelSpec> model = tokenizerModel.get();
        Path file = parsed.matchedOption(RANKED).getValue();
        OptionalDouble threshold =
                parsed.hasMatchedOption(THRESHOLD) ? OptionalDouble.of(options.threshold()) : OptionalDouble.empty();
        Optional<TextScorer> scorer = options.judge().map(rewards -> scorer(rewards, model));
        SortedMap<String, Measurement> measured =
                new RankedAnswers(file, scorer, threshold, extra, protocol).measured(System.err::print);
        return options.json() ? Measurements.means(measured) : Measurements.table(measured);
    }

    /**
     * Reads the problems of {@code --task}, and {@code --reward} or else the task's own reward.
     *
     * @param option the option that requests this measurement
     * @throws RunException if an option is set that does not apply
     */
    public OnTask onTask(String option) {
        allowOnly(option, Stream.of(Set.of(option), REWARD_OPTIONS, TASK_OPTIONS));
        Optional<ModelSpec> model = tokenizerModel.get();
        TaskRecipe given = options.recipe(resolution);
        RewardRecipe rewards = options.judge().orElseGet(() -> options.only(given.channels()));
        Task task = files.read(
                given.task(),
                model.orElse(null),
                RequiredColumns.of(given.task(), rewards.rewards()),
                Optional.empty());
        Split split = CombinedEvaluator.splitOf(task);
        List<Problem> problems = Guarded.of(task, options.timeout())
                .callEach(
                        LongStream.range(0, Math.min(options.problems(), task.size(split)))
                                .boxed()
                                .toList(),
                        index -> "problem " + index,
                        (it, index) -> it.problem(seed, split, index));
        return new OnTask(
                task, problems, scorer(rewards, model).with(task.optionalColumns()), options.threshold(), seed);
    }

    private TextScorer scorer(RewardRecipe rewards, Optional<ModelSpec> model) {
        RewardCommand.validateModels(rewards);
        Function<String, int[]> tokens = model.isEmpty()
                ? text -> new int[0]
                : TokenizerCache.prompts(model.get().files(), new PromptRecipe.Plain())
                        .tokenizer()::encode;
        return TextScorer.of(rewards, options.timeout(), FailedReward.DROP, seed, tokens);
    }

    /**
     * Rejects any given command-line option that is in neither {@code COMMON_OPTIONS} nor {@code allowed}, so that none
     * is silently ignored.
     */
    private void allowOnly(String measurement, Stream<Set<String>> allowed) {
        Set<String> all = Stream.concat(Stream.of(COMMON_OPTIONS), allowed)
                .flatMap(Set::stream)
                .collect(Collectors.toSet());
        for (ArgSpec argument : parsed.matchedArgs()) {
            String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
            if (!all.contains(name)) {
                throw RunException.input("Invalid %s: cannot be combined with %s", name, measurement);
            }
        }
    }
}
