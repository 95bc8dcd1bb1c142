package org.waggle.driver.cli.inference;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.spi.Sampler;
import org.waggle.driver.cli.option.EnvironmentOption;
import org.waggle.driver.cli.option.GenerationOptions;
import org.waggle.driver.cli.option.GpuOption;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.PrecisionOption;
import org.waggle.driver.cli.option.SlotsOption;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.report.TranscriptLine;
import org.waggle.driver.run.memory.inference.InferencePlan;
import org.waggle.driver.run.memory.inference.MemoryAdvice;
import org.waggle.driver.run.memory.inference.SharedGpu;
import org.waggle.driver.run.preflight.MediaCheck;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.executor.model.policy.MediaShape;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.policy.SlotPlanner.Workload;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.PromptInspection;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.LimitKind;
import org.waggle.executor.rollout.inference.EpisodeRunner;
import org.waggle.executor.rollout.inference.InferenceGenerator;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.score.SamplerRunner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code waggle generate}: generates completions for prompts. */
@Command(
        name = "generate",
        description = {
            "Generates completions for text or chat prompts, without Spark.",
            "A single completion is streamed as it is generated. With --environment, each",
            "prompt opens an episode, and its transcript is printed. A diffusion model writes",
            "its images to --out."
        },
        footer = {
            "",
            "Examples:",
            "  waggle generate runs/arithmetic-grpo \"47+85=\" \"12+9=\" --temperature 0",
            "  waggle generate --model path/to/model --chat \"What is 12 + 30?\"",
            "  waggle generate runs/products \"What is this?\" --image shoe.jpg",
            "  waggle generate runs/agent --environment runs/agent \"Who is customer 7?\"",
            "  waggle generate runs/arithmetic-grpo \"47+85=\" --sampler majority-vote",
            "  waggle generate google/ddpm-cifar10-32 --temperature 0 --out images"
        })
public final class GenerateCommand implements Callable<Integer> {
    @Mixin
    private PromptArguments given = new PromptArguments();

    @Option(
            names = "--system",
            defaultValue = "",
            paramLabel = "TEXT",
            description = "System message for a chat (default: the one the model was trained with).")
    private String system = "";

    @Mixin
    private ImageOptions images = new ImageOptions();

    @Mixin
    private ModelOptions choice = new ModelOptions();

    @Option(
            names = "--samples",
            paramLabel = "N",
            defaultValue = "1",
            description = "Completions per prompt (default: ${DEFAULT-VALUE}).")
    private int samples;

    @Mixin
    private GenerationOptions sampling = new GenerationOptions();

    @Mixin
    private SamplerOptions search = new SamplerOptions();

    @Mixin
    private OutputOptions outputs = new OutputOptions();

    @Mixin
    private EnvironmentOption environment = new EnvironmentOption();

    @Mixin
    private PrecisionOption precision = new PrecisionOption();

    @Mixin
    private SlotsOption slots = new SlotsOption();

    @Mixin
    private GpuOption gpu = new GpuOption();

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "0",
            description = "Random seed for sampling (default: ${DEFAULT-VALUE}).")
    private long seed;

    private boolean isChat;

    @Override
    public Integer call() {
        InferenceModel saved = precision.applyTo(choice.read(Storages.open(), given.source()));
        images.requireReadBy(saved.spec());
        return saved.spec()
                .modality()
                .select(text -> printTexts(saved), media -> writeOutputs(outputs.formatted(saved), media));
    }

    private int printTexts(InferenceModel saved) {
        outputs.requireNone();
        List<Problem> problems = images.addedTo(given.problems(saved), saved.spec());
        Optional<EnvironmentSpec> named = environment.read(new SparkOptions(), given.source(), saved);
        isChat = given.hasChats() || images.areGiven() || (!given.hasPlainTexts() && readsAsMessages(saved, problems));
        InferencePlan plan = InferencePlan.of(saved, sharedGpu());
        return plan.run(MemoryAdvice.GENERATING_COMMAND, () -> {
            named.ifPresentOrElse(spec -> play(saved, problems, spec, plan), () -> complete(saved, problems, plan));
            return 0;
        });
    }

    /** Whether training would apply the chat template to these prompts, which it does not to documents. */
    private static boolean readsAsMessages(InferenceModel saved, List<Problem> problems) {
        PromptInspection format = new PromptInspection(TokenizerCache.prompts(saved.spec()));
        return !RowTask.isPlainText(saved.columns()) && problems.stream().anyMatch(format::usesTemplate);
    }

    private void complete(InferenceModel saved, List<Problem> problems, InferencePlan plan) {
        SlotPlanner plain = slots.planner(plan, Workload.TEXTS);
        try (InferenceGenerator open = open(isChat ? saved.chat(system, Map.of()) : saved.plain())) {
            SamplingSettings settings = sampling.settings(
                    open.policy().spec(),
                    saved.limitsOfTurns().filter(any -> !search.hasLabels()),
                    CompletionLimits.USUAL_TOKENS,
                    saved.spec().text().maxPositions() - 1,
                    search.areGiven() ? 1 : 0);
            open.generation().ignoredBy(settings).ifPresent(ModelOptions::printHint);
            Seed draws = new Seed(seed).at("generate");
            if (search.areGiven()) {
                SamplerRunner runner = search.read(open.policy().spec(), settings, samples, draws);
                LimitKind limit = search.limitKind(open.limit());
                List<Sampler.Request> requests = open.with(limit)
                        .requests(
                                asConversations(problems),
                                samples,
                                runner.sampler().settings(),
                                draws);
                Function<Sampler.Request, Sampler> fitted =
                        request -> limit.fitted(runner.sampler(), saved.spec(), request);
                printSearched(
                        guided(plan, runner.parts(), planner -> runner.run(open.policy(), requests, fitted, planner)));
            } else if (problems.size() * samples == 1) {
                stream(open, problems.get(0), settings, draws);
            } else {
                print(problems, open.complete(problems, samples, settings, draws, plain));
            }
        }
    }

    /** Generates text beside the models that a search or an environment loads. */
    private <R> R guided(InferencePlan alone, Object components, Function<SlotPlanner, R> work) {
        InferencePlan plan = alone.guidedBy(components, Storages.open());
        return plan.run(MemoryAdvice.GENERATING_COMMAND, () -> work.apply(slots.planner(plan, Workload.TEXTS)));
    }

    private SharedGpu sharedGpu() {
        return SharedGpu.ofCommand(gpu.ofThisProcess(), new SparkConf());
    }

    /** Generates media files, using the empty prompt if none is given. */
    private int writeOutputs(InferenceModel saved, MediaShape shape) {
        if (given.hasChats() || !system.isEmpty() || environment.isGiven()) {
            throw RunException.input(
                    "%s", MediaCheck.unsupported("--chat, --system or --environment", shape.mediaType()));
        }
        Check.that(samples >= 1, "--samples", samples, "must be >= 1");
        List<Problem> problems =
                given.texts(saved).isEmpty() ? List.of(new Problem("", "", "", Map.of())) : given.problems(saved);
        Seed draws = new Seed(seed).at("generate");
        SamplerRunner runner = search.read(saved.spec(), sampling.ofSteps(shape.usualSteps()), samples, draws);
        if (sampling.areSet()
                && Components.find(runner.sampler(), SamplingSettings.class).isEmpty()) {
            throw RunException.input(
                    "Invalid --sampler: it takes no sampling options, such as --max-tokens (set its own keys, as in '{type: svdd, steps: 10}')");
        }
        OutputFiles files = outputs.files(shape, runner);
        saved.model().hints().forEach(ModelOptions::printHint);
        InferencePlan plan = InferencePlan.of(saved, sharedGpu()).guidedBy(runner.parts(), Storages.open());
        return plan.run(MemoryAdvice.MEDIA_COMMAND, () -> {
            try (OpenPolicy open =
                    saved.open(gpu.ofThisProcess(), Runtime.getRuntime().availableProcessors())) {
                files.write(open, problems, samples, draws, slots.planner(plan, Workload.MEDIA));
            }
            return 0;
        });
    }

    private InferenceGenerator open(InferenceModel formatted) {
        return InferenceGenerator.open(formatted, gpu.ofThisProcess(), ModelOptions::printHint)
                .today()
                .with(sampling.limitKind());
    }

    private void play(InferenceModel saved, List<Problem> problems, EnvironmentSpec named, InferencePlan plan) {
        if (search.areGiven()) {
            throw RunException.input(
                    "Invalid --environment: cannot be combined with --sampler or --reward (episodes are sampled"
                            + " plainly)");
        }
        EpisodeRunner.requireChatTemplate(saved.spec());
        try (LazySpark spark = new SparkOptions().lazily("generate");
                InferenceGenerator open = open(saved.chat(system, Map.of()))) {
            Seed draws = new Seed(seed).at("generate");
            SamplingSettings settings = sampling.ofEpisodes(saved, 0);
            open.generation().ignoredBy(settings).ifPresent(ModelOptions::printHint);
            EpisodeRunner runner = sampling.limited(named, settings).runner(spark);
            printEpisodes(guided(
                    plan,
                    runner.environment().component(),
                    planner -> open.play(problems, samples, settings, draws, runner, planner)));
        }
    }

    private void stream(InferenceGenerator open, Problem problem, SamplingSettings settings, Seed draws) {
        System.out.print(shownBefore(problem));
        open.stream(problem, settings, draws, piece -> {
            System.out.print(piece);
            System.out.flush();
        });
        System.out.println();
    }

    private void print(List<Problem> problems, List<List<Completion>> completions) {
        for (int i = 0; i < problems.size(); i++) {
            for (Completion completion : completions.get(i)) {
                System.out.println(shownBefore(problems.get(i)) + completion.text());
            }
        }
    }

    /**
     * Returns the problems as conversations with {@code --system}, so that rewards can read the messages. Plain texts
     * are unchanged.
     */
    private List<Problem> asConversations(List<Problem> problems) {
        return isChat
                ? problems.stream()
                        .map(problem -> new Problem(problem.id(), problem.prompt(), chat(problem), "", problem.extra()))
                        .toList()
                : problems;
    }

    private Chat chat(Problem problem) {
        ObjectNode chat = Chats.tree(ImageMessages.conversation(problem));
        if (!system.isEmpty()) {
            chat.withArray(Chats.MESSAGES)
                    .insertObject(0)
                    .put(Chats.ROLE, "system")
                    .put(Chats.CONTENT, system);
        }
        return new Chat(chat.toString());
    }

    private void printSearched(List<Group> groups) {
        print(
                groups.stream().map(Group::problem).toList(),
                groups.stream().map(Group::completions).toList());
        LoggedMetrics.concat(groups.stream().map(LoggedMetrics::of))
                .means()
                .forEach((name, mean) -> System.err.printf(Locale.ROOT, "%s per completion: %.1f%n", name, mean));
    }

    /** Prints all episodes, and then reports the first failed episode, if any. */
    private static void printEpisodes(List<List<Completion>> completions) {
        List<Completion> all = completions.stream().flatMap(List::stream).toList();
        for (int i = 0; i < all.size(); i++) {
            Trajectory episode = Trajectory.of(all.get(i)).orElseThrow();
            System.out.print(i == 0 ? "" : System.lineSeparator());
            Player.print(TranscriptLine.opening(episode.opening()));
            Player.print(TranscriptLine.afterOpening(episode));
        }
        all.stream()
                .flatMap(completion -> Stream.ofNullable(completion.extra().get(Completion.EPISODE_FAILURE)))
                .findFirst()
                .ifPresent(failure -> {
                    throw RunException.input("%s", failure);
                });
    }

    /** Returns the text to print before a completion: a plain prompt, or nothing for a chat. */
    private String shownBefore(Problem problem) {
        return isChat ? "" : problem.prompt();
    }
}
