package org.waggle.driver.cli.training;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Records;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.JobRecipe;
import org.waggle.common.recipe.resolve.JobRecipes;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.report.compare.Arm;
import org.waggle.driver.report.compare.ArmRunner;
import org.waggle.driver.run.arms.ArmRuns;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.job.JobRun;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.phase.PhasePlugin;

/** Launches recipes that have the key {@code job}. */
final class JobLauncher implements Launcher<JobRecipe> {
    private final JobRecipes recipes = new JobRecipes(PhasePlugin.components());
    private final List<String> overrides;
    private final SparkOptions spark;
    private final Storage storage;

    JobLauncher(RecipeOptions options, SparkOptions spark) {
        this.overrides = options.overrides();
        this.spark = spark;
        this.storage = spark.storage();
    }

    @Override
    public Request<JobRecipe> request(RecipeText text, PartOptions parts) {
        return new JobRequest(read(text, parts.forJob(overrides)));
    }

    @Override
    public JobRecipe stored(RunFolder folder, List<String> changes) {
        if (!changes.isEmpty()) {
            throw RunException.input(
                    "Invalid command: --resume uses the run's stored recipe (omit --set and settings)");
        }
        JobRecipe recipe = stored(folder);
        List<String> edits = new StoredCode(storage, folder).edits(recipe, Set.of());
        if (!edits.isEmpty()) {
            throw RunException.input(
                    "Cannot resume %s: %s; to keep the stored code, pass its recipe with --resume auto",
                    Storage.shown(folder.root()), String.join("; ", edits));
        }
        return recipe;
    }

    private JobRecipe stored(RunFolder folder) {
        RecipeText text = RecipeText.of(folder, storage);
        return recipes.stored(text.name(), text.text());
    }

    @Override
    public Optional<String> difference(JobRecipe recipe, RunFolder folder) {
        Map<String, Object> stored = Records.values(stored(folder));
        return Records.values(recipe).entrySet().stream()
                .filter(key -> !key.getValue().equals(stored.get(key.getKey())))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    @Override
    public void requireSameInputs(JavaSparkContext context, JobRecipe recipe, RunFolder folder, String headline) {
        List<String> edits = new StoredCode(storage, folder).edits(recipe, Set.of());
        if (!edits.isEmpty()) {
            throw RunException.input("%s\n  %s", headline, String.join("\n  ", edits));
        }
    }

    @Override
    public String name(JobRecipe recipe) {
        return recipe.name();
    }

    @Override
    public String stopNotice(JobRecipe recipe, String command) {
        return "Resume with: " + command;
    }

    @Override
    public StopSignal stopSignal(JavaSparkContext context) {
        // It cancels no Spark job: only a finished step can be saved.
        return new StopSignal(() -> {});
    }

    @Override
    public String run(JavaSparkContext context, JobRecipe recipe, RunFolder folder, StopSignal stop, Lease lease) {
        new JobRun(context, recipe, folder, Launcher.console(), stop).run(lease);
        return "";
    }

    @Override
    public void check(RecipeText text, PartOptions parts, CheckOptions options) {
        JobRecipe recipe = read(text, parts.forJob(overrides));
        JobRun.validate(recipe, spark.conf());
        System.out.print(RecipeSecrets.redact(text.name(), recipes.write(recipe)));
    }

    @Override
    public Requirements requirements(RecipeText text, LazySpark cluster) {
        return new Requirements(read(text, overrides), Optional.empty());
    }

    @Override
    public Function<JavaSparkContext, ArmRunner> arms(ComparisonInput input, ArmRuns.Target target, LazySpark cluster) {
        BiFunction<Arm, Long, JobRecipe> recipe = (arm, seed) -> read(input.recipe(arm), input.overrides(arm, seed));
        input.validate(arm -> {
            JobRun.validate(recipe.apply(arm, input.file().seeds().get(0)), spark.conf());
            return Optional.empty();
        });
        return context -> (arm, seed) -> target.run(
                arm,
                seed,
                Launcher.console(),
                JobRun.EVALUATIONS,
                folder -> runArm(context, recipe.apply(arm, seed), folder));
    }

    private List<MetricsLine> runArm(JavaSparkContext context, JobRecipe recipe, RunFolder folder) {
        try (Lease lease = Lease.acquire(storage, folder.lease())) {
            if (storage.exists(folder.recipe())) {
                RunLifecycle.requireSame(this, recipe, folder);
            } else {
                JobRun.prepare(context, recipe, folder.root(), recipes.write(recipe));
            }
            return new JobRun(context, recipe, folder, Launcher.console(), StopSignal.never()).run(lease);
        }
    }

    private JobRecipe read(RecipeText text, List<String> changes) {
        return recipes.read(text.name(), text.text(), changes);
    }

    /** A parsed job recipe. It is already resolved, because a job's defaults do not depend on the machine. */
    private final class JobRequest implements Request<JobRecipe> {
        private final JobRecipe parsed;

        JobRequest(JobRecipe parsed) {
            this.parsed = parsed;
        }

        @Override
        public String name() {
            return parsed.name();
        }

        @Override
        public boolean takesFreeFolder() {
            return false;
        }

        @Override
        public JobRecipe resolve(LazySpark cluster) {
            return parsed;
        }

        @Override
        public JobRecipe resolveToResume(LazySpark cluster, RunFolder folder) {
            return parsed;
        }

        @Override
        public void validate() {
            JobRun.validate(parsed, spark.conf());
        }

        @Override
        public void create(JavaSparkContext context, JobRecipe recipe, RunFolder folder) {
            JobRun.prepare(context, recipe, folder.root(), recipes.write(recipe));
        }
    }
}
