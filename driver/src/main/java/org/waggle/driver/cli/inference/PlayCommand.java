package org.waggle.driver.cli.inference;

import java.util.List;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.cli.option.TaskFiles;
import org.waggle.driver.report.TranscriptLine;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.executor.rollout.episode.EpisodeLoop;
import org.waggle.executor.rollout.inference.EpisodeRunner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle play}: one episode without a model, to debug an environment. */
@Command(
        name = "play",
        description = {
            "Plays an episode of an environment without a model, and prints it with rewards.",
            "Actions come from --action, then from the expert with --expert. Without either",
            "they are read from standard input, one a line. A tool call is",
            TypedActions.FORMS + ".",
            "Spark starts only to read a dataset or tables."
        },
        footer = {
            "",
            "Examples:",
            "  waggle play recipes/maze.yaml --expert",
            "  waggle play runs/agent --held-out --problem 3",
            "  waggle play agent.yaml --prompt 'Who is 7?' --action 'lookup(id=7)'"
        })
public final class PlayCommand implements Runnable {
    @Mixin
    private RecipeOptions recipes = new RecipeOptions();

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Mixin
    private ProblemOptions problems = new ProblemOptions();

    @Parameters(
            index = "0",
            paramLabel = "RECIPE|RUN",
            description = "A recipe or a run folder, whose environment's code is run. With --prompt, also an"
                    + " environment as inline YAML.")
    private String source = "";

    @Option(names = "--action", paramLabel = "TEXT", description = "The next turn; may be repeated.")
    private List<String> actions = List.of();

    @Option(names = "--expert", description = "Lets the environment's expert play the remaining turns.")
    private boolean expert;

    @Override
    public void run() {
        try (LazySpark lazy = spark.lazily("play")) {
            PlayedRecipe played =
                    PlayedRecipe.read(source, recipes, spark.resolutionContext().scanningWith(lazy.scans()));
            EnvironmentSpec named = played.environment();
            PlayedRewards rewards = played.rewards();
            ProblemOptions.Chosen chosen = problems.chosen(played, rewards, new TaskFiles(lazy));
            // Bound together, because a reward may query the environment's tables.
            Bound bound = lazy.withTablesInProcess(
                    new Bound(named.recipe().environment(), rewards), named.run(), named.storage());
            Trajectory episode = play(named.runner(bound.environment()), chosen);
            bound.rewards()
                    .lines(episode, chosen, named.recipe().engine().componentTimeoutSeconds())
                    .forEach(System.out::println);
        }
    }

    private record Bound(Environment environment, PlayedRewards rewards) {}

    private Trajectory play(EpisodeRunner runner, ProblemOptions.Chosen chosen) {
        Player player = new Player(actions, rest(), runner.limits().malformedCalls());
        Trajectory episode = new EpisodeLoop(
                        runner.environment(), runner.limits().maxTurns(), player)
                .run(chosen.problem(), chosen.seed(), 0);
        Player.print(TranscriptLine.end(episode));
        if (episode.end() == Trajectory.End.FAILED) {
            throw RunException.input("%s", episode.failure());
        }
        if (expert && episode.turns().isEmpty()) {
            throw RunException.input(
                    "Invalid --expert: %s has no expert (pass --action, or type the actions)",
                    runner.environment().name());
        }
        if (!chosen.problem().answer().isEmpty()) {
            System.out.println("reference answer: " + chosen.problem().answer());
        }
        return episode;
    }

    private Player.Source rest() {
        if (expert) {
            return Player.Source.EXPERT;
        }
        return actions.isEmpty() ? Player.Source.STANDARD_INPUT : Player.Source.NONE;
    }
}
