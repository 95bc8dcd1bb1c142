package org.waggle.driver.cli.training;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.AttemptKeys;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.observe.progress.StrictWarnings;
import org.waggle.driver.report.compare.ArmRunner;
import org.waggle.driver.run.Resumption;
import org.waggle.driver.run.RunSetup;
import org.waggle.driver.run.arms.ArmRuns;
import org.waggle.driver.run.arms.TunedRun;
import org.waggle.driver.run.input.ChangedInputs;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.journal.StepListener;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.run.resolve.LongReplies;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.TrainingRecipes;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.phase.PhasePlugin;

/** Launches recipes that train models. */
final class TrainingLauncher implements Launcher<Recipe> {
    private final RecipeOptions recipes;
    private final SparkOptions spark;
    private final Storage storage;
    private final RunConsole console = Launcher.console();
    private Optional<Recipe> created = Optional.empty();
    private boolean isCompared;

    TrainingLauncher(RecipeOptions recipes, SparkOptions spark) {
        this.recipes = recipes;
        this.spark = spark;
        this.storage = spark.storage();
    }

    @Override
    public Request<Recipe> request(RecipeText text, PartOptions parts) {
        return new TrainingRequest(text, parts);
    }

    @Override
    public Recipe stored(RunFolder folder, List<String> changes) {
        Resumption resumption = new Resumption(storage, folder, changes);
        resumption.requireChosenInputs(console);
        return resumption.recipe();
    }

    @Override
    public void storeChanges(JavaSparkContext context, RunFolder folder, List<String> changes) {
        new Resumption(storage, folder, changes).store(context, console);
    }

    @Override
    public Optional<String> difference(Recipe recipe, RunFolder folder) {
        return AttemptKeys.difference(
                recipes.write(begunLike(recipe, folder).connectedLike(recipe)), recipes.write(recipe));
    }

    /** Returns a run's stored recipe; for one that needs tuning, as it was before the trials. */
    private Recipe begunLike(Recipe given, RunFolder folder) {
        boolean isUntuned = given.needsTuning() && storage.exists(folder.untunedRecipe());
        return recipes.stored(storage, isUntuned ? folder.untunedRecipe() : folder.recipe());
    }

    @Override
    public void requireSameInputs(JavaSparkContext context, Recipe recipe, RunFolder folder, String headline) {
        new ChangedInputs(context, folder).report(recipe, console);
        isCompared = true;
        new StoredCode(storage, folder)
                .edits(recipe, Set.of())
                .forEach(edit -> console.record(WarningKind.CHANGED_CODE_IGNORED.of(edit), 0));
        StrictWarnings.requireNothingIgnored(headline, recipe.warnings(), console.warnings());
    }

    @Override
    public String name(Recipe recipe) {
        return recipe.name();
    }

    @Override
    public String stopNotice(Recipe recipe, String command) {
        return "Checkpoints are saved %s. Resume with: %s"
                .formatted(recipe.checkpoints().every().phrase(), command);
    }

    @Override
    public StopSignal stopSignal(JavaSparkContext context) {
        return StopSignal.of(context);
    }

    @Override
    public String run(JavaSparkContext context, Recipe recipe, RunFolder folder, StopSignal stop, Lease lease) {
        if (created.isEmpty() && !isCompared) {
            new ChangedInputs(context, folder).report(recipe, console);
        }
        return new TunedRun(context, created.orElse(recipe), folder, console, stop, StepListener.NONE)
                .run(lease)
                .summary();
    }

    @Override
    public void check(RecipeText text, PartOptions parts, CheckOptions options) {
        new TrainingCheck(recipes, spark, options).run(text, parts.with(recipes.overrides(), storage));
    }

    @Override
    public Requirements requirements(RecipeText text, LazySpark cluster) {
        Recipe recipe = new TrainingRecipes(spark.resolutionContext(cluster), warning -> {})
                .read(text.name(), text.text(), recipes.overrides());
        return new Requirements(recipe, Optional.of(RunMemory.of(recipe, storage)));
    }

    @Override
    public Function<JavaSparkContext, ArmRunner> arms(ComparisonInput input, ArmRuns.Target target, LazySpark cluster) {
        ArmRecipes arms = new ArmRecipes(recipes, spark.resolutionContext(cluster), new Path(target.root(), "recipes"));
        input.validate(arm -> arms.add(input, arm));
        return context -> {
            arms.keep();
            return new ArmRuns(context, target, arms.byName(), recipes.writer(), Launcher.console());
        };
    }

    private final class TrainingRequest implements Request<Recipe> {
        private final RecipeText text;
        private final PartOptions parts;
        private final RawRecipe given;
        private Function<Recipe, EngineRecipe> engine = Recipe::engine;
        private LongReplies replies = LongReplies.IGNORED;

        TrainingRequest(RecipeText text, PartOptions parts) {
            this.text = text;
            this.parts = parts;
            this.given = raw(text, parts.asGiven(recipes.overrides(), storage));
        }

        @Override
        public String name() {
            return given.name();
        }

        @Override
        public boolean takesFreeFolder() {
            return !given.isNamed();
        }

        @Override
        public Recipe resolve(LazySpark cluster) {
            RunResolutionContext resolution = spark.resolutionContext(cluster);
            engine = resolution::refitted;
            List<String> overrides = parts.with(recipes.overrides(), storage);
            replies = reader(resolution).longReplies(text.name(), text.text(), overrides);
            return reader(resolution)
                    .readIfItFits(text.name(), text.text(), overrides, run -> spark.requireGpu(cluster, run));
        }

        private TrainingRecipes reader(RunResolutionContext resolution) {
            return new TrainingRecipes(resolution, warning -> console.record(warning, 0));
        }

        @Override
        public Recipe resolveToResume(LazySpark cluster, RunFolder folder) {
            StoredRun run = new StoredRun(storage, folder);
            ComponentRegistry components = PhasePlugin.components();
            RecipeText stored = new RecipeText(text.name(), run.text(components));
            RecipeText own = run.hasRecipe(components, text.name(), text.text()) ? stored : text;
            // An unchanged recipe resumes even if its model or its data are gone, and so does the run's own.
            String now = raw(own, parts.asGiven(recipes.overrides(), storage)).text();
            if (Stream.concat(
                            run.given().stream(),
                            Stream.of(raw(stored, List.of()).text()))
                    .anyMatch(then -> AttemptKeys.equalOtherwise(then, now))) {
                return run.recipe(components, AttemptKeys.overrides(given));
            }
            // The cluster need not be asked, since the run keeps what it chose for the cluster of its first start.
            return reader(spark.resolutionContext().scanningWith(cluster.scans()))
                    .readToContinue(
                            own.name(),
                            own.text(),
                            parts.with(recipes.overrides(), storage),
                            run.begun(false, System.err::println));
        }

        private RawRecipe raw(RecipeText recipe, List<String> overrides) {
            return RecipeOptions.readRaw(recipe, overrides, spark.resolutionContext());
        }

        @Override
        public void create(JavaSparkContext context, Recipe recipe, RunFolder folder) {
            created = Optional.of(new RunSetup(context, recipe, recipes::write, engine, replies, console)
                    .of(folder.root())
                    .recipe());
            RecipeSecrets.store(HadoopSettings.storage(context), folder.rawRecipe(), given.text());
        }
    }
}
