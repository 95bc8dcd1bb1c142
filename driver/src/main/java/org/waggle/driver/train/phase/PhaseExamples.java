package org.waggle.driver.train.phase;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.spark.OnExecutor;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.EpisodeFormat;
import org.waggle.executor.prompt.PromptInspection;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.episode.ExpertTask;
import org.waggle.executor.rollout.episode.Openings;
import org.waggle.executor.score.OwnRowsOnly;
import org.waggle.executor.score.reward.math.MathAnswer;
import org.waggle.executor.score.reward.math.MathText;
import org.waggle.executor.text.tokenizer.LengthLimit;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * The training examples of a phase, tokenized by the code that training uses.
 *
 * @param phase the phase
 * @param model the model that it trains
 * @param task its problems; a dataset must have been read
 * @param seed decides their order
 * @param environment null unless the phase samples episodes, whose openings are then its prompts
 * @param extracting the rewards that extract a final answer from the ground truth, as {@code math} does
 */
public record PhaseExamples(
        Phase phase,
        ModelSpec model,
        Guarded<Task> task,
        Seed seed,
        @Nullable Guarded<Environment> environment,
        List<Reward> extracting)
        implements Serializable {
    static final String PROMPT_ONLY = "prompt only";

    /** The number of problems that are searched for omitted parts and a missing stop token. */
    private static final int PROBED = 64;

    /** The characters shown at each end of a long ground truth. */
    private static final int GROUND_TRUTH_EDGE = 100;

    /**
     * Returns the examples of a phase on a task; empty if the task's rows have not been read.
     *
     * @param environment the recipe's environment, bound to its code and tables
     */
    public static Optional<PhaseExamples> of(
            Recipe recipe, PhaseRecipe phase, ModelSpec model, Task task, Optional<Guarded<Environment>> environment) {
        if (phase.replays() || DerivedTask.source(task) instanceof RowTask) {
            return Optional.empty();
        }
        Guarded<Task> own =
                Guarded.of(Datasets.forPhase(task, phase), recipe.engine().componentTimeoutSeconds());
        return Optional.of(new PhaseExamples(
                Phase.of(phase),
                model,
                phase instanceof Supervised sft ? sft.examples(own, environment, recipe.episodes()) : own,
                new Seed(recipe.node(model.name()).seed()),
                environment.filter(any -> phase.sampling().isPresent()).orElse(null),
                OwnRowsOnly.wrap(recipe.of(phase).rewards()).values().stream()
                        .filter(reward -> !Components.find(OwnRowsOnly.unwrapped(reward), MathAnswer.class)
                                .isEmpty())
                        .toList()));
    }

    /** The lines that show a first example, and the warnings about the first problems. */
    private record Findings(List<String> lines, List<Warning> warnings) implements Serializable {
        void show(Log log) {
            lines.forEach(log);
            warnings.forEach(log::warn);
        }
    }

    /** As {@link #show(Log)}, for a phase of a run. An environment is opened where it trains: on an executor. */
    public static void show(RunContext context, PhaseRecipe phase, Task task, Log log) {
        of(context.recipe(), phase, context.specs().get(0), task, context.environment())
                .map(examples -> examples.opensEpisodes()
                        ? OnExecutor.run(context.spark(), () -> List.of(examples.findings()))
                                .get(0)
                        : examples.findings())
                .ifPresent(findings -> findings.show(log));
    }

    /** Shows the first example, and warns of data that the model does not see. */
    public void show(Log log) {
        findings().show(log);
    }

    private boolean opensEpisodes() {
        return environment != null || task.component() instanceof ExpertTask;
    }

    private Findings findings() {
        Prompts prompts = TokenizerCache.prompts(model);
        List<String> lines = new ArrayList<>(List.of("example of phase %s, %s:".formatted(phase.name(), legend())));
        Problem first = problem(0);
        List<ExampleSequence> sequences = example(0, first);
        sequences.stream().limit(2).forEach(sequence -> lines.add("  " + sequence.line(prompts.tokenizer())));
        if (sequences.size() > 2) {
            lines.add("  and %,d more in the same pack".formatted(sequences.size() - 2));
        }
        if (phase.signals().contains(TrainingSignal.REWARDS) && !first.answer().isBlank()) {
            lines.add("  ground truth: " + groundTruth(first));
        }
        noise().ifPresent(lines::add);
        return new Findings(lines, warnings(prompts, first));
    }

    private Optional<String> noise() {
        if (phase instanceof Supervised && task.component().demonstrationNoise() > 0) {
            return Optional.of(("  up to %d%% of the demonstrations are wrong on purpose, to show that a reward"
                            + " can correct the mistakes that SFT copies")
                    .formatted(Math.round(100 * task.component().demonstrationNoise())));
        }
        return Optional.empty();
    }

    private String groundTruth(Problem problem) {
        String answer = problem.answer();
        boolean isExtracted = extracting.stream().anyMatch(reward -> OwnRowsOnly.applies(reward, problem));
        String read = isExtracted ? MathText.ofGroundTruth(answer) : answer;
        return read.equals(answer)
                ? Quote.ends(answer, GROUND_TRUTH_EDGE)
                : "%s, as math reads it in: %s"
                        .formatted(Quote.ends(read, GROUND_TRUTH_EDGE), Quote.ends(answer, GROUND_TRUTH_EDGE));
    }

    private List<Warning> warnings(Prompts prompts, Problem first) {
        boolean areAlike = first.chat().isEmpty() && !first.extra().containsKey(ReservedExtra.TOKENS);
        List<Problem> probed = Stream.concat(
                        Stream.of(first),
                        indices(areAlike || opensEpisodes() ? 1 : PROBED)
                                .skip(1)
                                .map(this::problem))
                .toList();
        // A snapshot has probed each of its rows.
        boolean isProbed = task.component() instanceof SnapshotTask && !opensEpisodes();
        boolean isCompleted = !phase.signals().contains(TrainingSignal.REWARDS);
        Stream<Warning> omitted = probed.stream()
                .filter(any -> !isProbed)
                .flatMap(problem -> new PromptInspection(prompts).omitted(problem, isCompleted).stream())
                .distinct()
                .map(part -> WarningKind.TEMPLATE_OMITS_PART.of(PromptInspection.OMITS + part));
        return Stream.concat(omitted, RunRules.of(model).hints(this, probed).stream())
                .toList();
    }

    Optional<String> missingStop(PromptInspection inspection, List<Problem> probed) {
        Optional<String> remedy = inspection
                .endOfTurnWithoutStop(probed.get(0))
                .map(
                        ("the chat template ends turns with %1$s, at which generation does not stop (set eos_token=\"%1$s\""
                                        + " in Python, or --eos-token '%1$s')")::formatted);
        if (phase.signals().contains(TrainingSignal.REWARDS)
                || !phase.objective().trainsWriter()) {
            return remedy.filter(any -> phase.sampling().isPresent());
        }
        Tokenizer tokenizer = inspection.prompts().tokenizer();
        List<List<ExampleSequence>> whole = IntStream.range(0, probed.size())
                // The data summary counts the rows that lose their end to truncation.
                .filter(index -> remedy.isPresent() || !isTruncated(index, probed.get(index)))
                .mapToObj(index -> example(index, probed.get(index)))
                .toList();
        boolean isEndless = !whole.isEmpty()
                && whole.stream().allMatch(example -> example.stream().anyMatch(one -> lacksStop(one, tokenizer)));
        String otherwise = inspection.usesTemplate(probed.get(0))
                ? "end each assistant turn with the EOS token in the chat template"
                : "end each row with the EOS token, and keep its label (collators mask it if it is also the padding token)";
        return Optional.of(
                        "no stop token is among the trained tokens of the first examples, so the model does not learn to stop: "
                                + remedy.orElse(otherwise))
                .filter(any -> isEndless);
    }

    /** A row that is trained up to the last token allowed was truncated before the run, as for a collator. */
    private boolean isTruncated(int index, Problem problem) {
        int limit =
                task.component() instanceof SnapshotTask rows ? rows.settings().maxTokens() : 0;
        return LengthLimit.of(problem).isPresent()
                || example(index, problem).stream()
                        .anyMatch(one -> one.mask().length == limit && one.mask()[limit - 1]);
    }

    private static boolean lacksStop(ExampleSequence sequence, Tokenizer tokenizer) {
        int[] trained = IntStream.range(0, sequence.tokens().length)
                .filter(index -> sequence.mask()[index])
                .map(index -> sequence.tokens()[index])
                .toArray();
        return trained.length > 0 && IntStream.of(trained).noneMatch(tokenizer::ends);
    }

    private List<ExampleSequence> example(long index, Problem problem) {
        return environment == null
                ? phase.example(model, task, seed, index, problem)
                : List.of(ExampleSequence.prompt(
                        new EpisodeFormat(TokenizerCache.prompts(model), problem.chat(), problem).prompt()));
    }

    private String legend() {
        return phase.signals().contains(TrainingSignal.REWARDS)
                ? PROMPT_ONLY
                : RunRules.of(model).legend(phase);
    }

    /** Returns one JSON object for each sequence of the first examples, of at most one epoch. */
    public Stream<ObjectNode> json(int count) {
        Tokenizer tokenizer = TokenizerCache.prompts(model).tokenizer();
        return indices(count).flatMap(index -> {
            Problem problem = problem(index);
            ObjectNode origin = JsonNodeFactory.instance
                    .objectNode()
                    .put("phase", phase.name())
                    .put("index", index)
                    .put("problem", problem.id());
            return example(index, problem).stream().map(sequence -> sequence.addTo(origin.deepCopy(), tokenizer));
        });
    }

    private Stream<Long> indices(int count) {
        long size = task.call("its size", it -> it.size(Split.TRAIN));
        return LongStream.range(0, Math.min(count, size)).boxed();
    }

    private Problem problem(long index) {
        Problem problem =
                task.callWithoutTimeout("training problem " + index, it -> it.problem(seed, Split.TRAIN, index));
        if (environment == null) {
            return problem;
        }
        Chat opening = Openings.of(environment, problem, seed.at("example").at(index), 0);
        return new Problem(
                problem.id(), problem.prompt(), EpisodeFormat.asOpening(opening), problem.answer(), problem.extra());
    }
}
