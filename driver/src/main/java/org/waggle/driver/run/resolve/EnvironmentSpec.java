package org.waggle.driver.run.resolve;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.EnvironmentRecipe;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeKeys;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Environment;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.TextFiles;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.rollout.LimitKind;
import org.waggle.executor.rollout.episode.EpisodeRoom;
import org.waggle.executor.rollout.inference.EpisodeRunner;
import org.waggle.executor.score.environment.PythonEnvironment;

/**
 * An environment that the user names for use outside a training run.
 *
 * @param run the run that it comes from, whose stored code and tables it uses
 * @param room which limits the user has not stated here; those of a run are defaults
 */
public record EnvironmentSpec(EnvironmentRecipe recipe, Optional<RunFolder> run, Storage storage, EpisodeRoom room) {
    /**
     * Reads an environment.
     *
     * @param name of the argument, for messages
     * @param spec a run folder, a YAML file or inline YAML: one environment, or a recipe's keys
     * @throws RunException if it is invalid, or has no environment
     */
    public static EnvironmentSpec read(RunResolutionContext context, String name, String spec, List<String> overrides) {
        ComponentRegistry components = PhasePlugin.components();
        RunFolders runs = new RunFolders(context.storage());
        if (isPath(spec) && runs.isRun(spec)) {
            if (typeOfRun(runs, spec).isEmpty()) {
                throw missing(spec);
            }
            return new EnvironmentSpec(
                    new StoredPaths(context.storage(), runs.open(spec))
                            .resolve(new RecipeReader(components)
                                    .environment(spec + "/recipe.yaml", runs.recipe(spec), overrides)),
                    Optional.of(runs.open(spec)),
                    context.storage(),
                    room(key -> false));
        }
        String source = isFile(spec) ? spec : name;
        String yaml = isFile(spec) ? text(context.storage(), spec) : spec;
        EnvironmentRecipe read = new RecipeReader(components, context).environment(source, yaml, overrides);
        if (read.environment() instanceof Environment.None) {
            throw missing(source);
        }
        YamlNode given = RecipeReader.parsed(source, yaml);
        return new EnvironmentSpec(
                read,
                Optional.empty(),
                context.storage(),
                room(key -> YamlPath.at(given, key).isPresent()));
    }

    private static EpisodeRoom room(Predicate<String> isStated) {
        Function<String, LimitKind> kind =
                key -> isStated.test("episodes." + key) ? LimitKind.STATED : LimitKind.DEFAULT;
        return new EpisodeRoom(LimitKind.STATED, kind.apply("max-prompt-tokens"), kind.apply(EpisodeRecipe.CONTEXT));
    }

    /**
     * Returns the environment for a {@code max-tokens}. Observations must not use up a default one, and a run's context
     * must not cut a stated one short.
     */
    public EnvironmentSpec withLength(int maxTokens, LimitKind kind) {
        EpisodeRecipe limits = recipe.episodes();
        int context = limits.maxContextTokens();
        if (kind == LimitKind.DEFAULT && run.isEmpty() && room.context() == LimitKind.DEFAULT) {
            context = limits.usualContext(maxTokens);
        } else if (kind == LimitKind.STATED && run.isPresent() && context > 0) {
            context = Math.max(context, limits.leastContext(maxTokens));
        }
        return new EnvironmentSpec(
                new EnvironmentRecipe(recipe.environment(), limits.withContext(context), recipe.engine()),
                run,
                storage,
                room.with(kind));
    }

    private static RunException missing(String source) {
        return RunException.input("Missing value: environment of %s (episodes need one)", source);
    }

    /** Returns the type of a run's environment, if it has one, without loading it. */
    public static Optional<String> typeOfRun(RunFolders runs, String run) {
        return Optional.ofNullable(RecipeKeys.of(run + "/recipe.yaml", runs.publicRecipe(run))
                        .get("environment.type"))
                .filter(type -> !type.equals("none"));
    }

    /** Returns whether a spec names a YAML file. */
    public static boolean isFile(String spec) {
        return isPath(spec) && (spec.endsWith(".yaml") || spec.endsWith(".yml") || spec.endsWith(".json"));
    }

    /**
     * Returns whether a spec could be a path. The check is needed because Hadoop's path parser rejects most inline
     * YAML.
     */
    private static boolean isPath(String spec) {
        return spec.matches("[a-z][a-z0-9+.-]*:/.*|[^{:\\n]+");
    }

    static String text(Storage storage, String file) {
        Path path = storage.qualified(file);
        if (!storage.exists(path)) {
            throw RunException.input("Cannot read %s: there is no such file", file);
        }
        return TextFiles.decode(file, storage.read(path));
    }

    /** Sends the environment's files to the executors and returns a spec for use there. */
    public EnvironmentSpec preparedOn(JavaSparkContext spark) {
        return new EnvironmentSpec(new ClusterResources(spark, code()).prepare(recipe), run, storage, room);
    }

    /** Returns the environment's Python code, keyed by its file name in the recipe. */
    public Map<String, PythonCode> code() {
        return run.map(folder -> new StoredCode(storage, folder).read(recipe))
                .orElseGet(() -> StoredCode.originals(recipe));
    }

    /** Returns a runner bound to the environment's code and tables, valid while {@code spark} is open. */
    public EpisodeRunner runner(LazySpark spark) {
        return runner(spark.withTables(recipe.environment(), run));
    }

    /** Returns a runner for an environment whose tables are already bound. The runner carries the Python code. */
    public EpisodeRunner runner(Environment withTables) {
        Object bound = Components.replace(
                withTables,
                PythonEnvironment.class,
                python -> python.bind(WorkerProgram.of(python, code(python.file()))));
        return EpisodeRunner.of(recipe, (Environment) bound).with(room);
    }

    private PythonCode code(String file) {
        return run.map(folder -> new StoredCode(storage, folder).read(file)).orElseGet(() -> PythonCode.read(file));
    }
}
