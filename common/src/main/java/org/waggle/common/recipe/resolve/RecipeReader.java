package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Records;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.EnvironmentRecipe;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.recipe.migration.RecipeMigration;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.ScalarReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlParser;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Json;

/**
 * Parses recipes strictly. Anything unknown or invalid is rejected with one message that gives the file, line, key
 * path, problem and fix.
 */
public final class RecipeReader {
    private static final String NAME = "name";

    private final RecipeSchema schema;
    private final RecordReader records;
    private final @Nullable RecipeDefaults defaults;
    private Optional<BegunRun> begun = Optional.empty();

    /** Creates a reader for resolved recipes, as stored by runs. */
    public RecipeReader(ComponentRegistry registry) {
        this.schema = new RecipeSchema(registry);
        this.records = new RecordReader(schema);
        this.defaults = null;
    }

    /**
     * Creates a reader for user-written recipes, which may omit keys that have defaults.
     *
     * @param context information about the cluster, models and data, for {@code auto} keys
     */
    public RecipeReader(ComponentRegistry registry, ResolutionContext context) {
        this.schema = new RecipeSchema(registry);
        this.records = new RecordReader(schema);
        this.defaults = new RecipeDefaults(schema, records, context);
    }

    /** Lets the user's recipes continue a run by the rule of {@link KeptValues}, and returns this reader. */
    public RecipeReader continuing(Optional<BegunRun> run) {
        begun = run;
        return this;
    }

    /**
     * Reads a recipe.
     *
     * @param source name of the file, for messages
     * @param overrides {@code path=value} in command-line order, such as {@code phases.grpo.steps=3}; each value is
     *     YAML, replaces the file's value and is validated in the same way
     * @throws RunException of kind {@link FailureKind#INPUT} if the recipe is invalid
     */
    public Recipe read(String source, String yamlText, List<String> overrides) {
        return read(source, yamlText, overrides, recipe -> Optional.empty());
    }

    /**
     * Reads a recipe and runs an extra check on it.
     *
     * @param use checks the otherwise valid recipe; its error is reported with file and line
     * @throws RunException of kind {@link FailureKind#INPUT} if the recipe is invalid
     */
    public Recipe read(
            String source,
            String yamlText,
            List<String> overrides,
            Function<Recipe, Optional<DeferredRecipeError>> use) {
        return read(source, yamlText, overrides, (recipe, finished) -> use.apply(recipe));
    }

    /** Reads a recipe and runs an extra check that may also look at the finished recipe. */
    public Recipe read(String source, String yamlText, List<String> overrides, RecipeCheck use) {
        YamlNode root = overridden(source, yamlText, overrides);
        return UnicodeSpaces.named(yamlText, () -> tried(source, root, overrides, use));
    }

    /** Reads a recipe that was put together from parsed parts, whose messages name the place of each. */
    public Recipe read(String source, YamlNode root, List<String> overrides) {
        return tried(source, overridden(source, root, overrides), overrides, (recipe, finished) -> Optional.empty());
    }

    private Recipe tried(String source, YamlNode root, List<String> overrides, RecipeCheck use) {
        if (defaults == null) {
            NodeInheritance.fill(root);
        } else {
            defaults.complete(source, root, new SettingOverrides(overrides), undecided -> {
                if (begun.isEmpty()) {
                    throw undecided;
                }
            });
            begun.ifPresent(run -> KeptValues.of(run, defaults).in(root, ""));
        }
        Recipe recipe = (Recipe) records.read(Recipe.class, root, "");
        List<String> found = contradictions(source, recipe);
        if (!found.isEmpty()) {
            throw new RunException(FailureKind.INPUT, contradictions(source, root, found));
        }
        if (defaults != null) {
            new PartFlags(new SettingOverrides(overrides).others()).requireRewardUsed(recipe);
        }
        Supplier<Recipe> finished = () -> defaults == null ? recipe : defaults.finish(recipe, root);
        requireUsable(use.findError(recipe, finished), root);
        // Last, because it needs the models that the extra check downloads.
        return finished.get();
    }

    /**
     * Returns the unresolved recipe with overrides applied, without validating its components, model or data.
     *
     * @param source name of the file, for messages
     * @param overrides as for {@link #read}
     * @throws RunException of kind {@link FailureKind#INPUT} if it isn't YAML, or an override's path is invalid
     */
    public RawRecipe readRaw(String source, String yamlText, List<String> overrides) {
        boolean isNamed = YamlPath.child(parsed(source, yamlText), NAME).isPresent()
                || overrides.stream().anyMatch(override -> override.startsWith(NAME + "="));
        YamlNode root = overridden(source, yamlText, overrides);
        // Default evaluators get this length later, so the tree may not show it.
        String length = completionLength(overrides)
                .map(value -> "# " + Term.plain(value.place()) + "\n")
                .orElse("");
        return new RawRecipe(
                (String) ScalarReader.read(String.class, required(root, NAME), NAME),
                isNamed,
                YamlText.sorted(root) + length);
    }

    /**
     * Reads a run's stored recipe in order to resume it.
     *
     * @param overrides may change only the connection to inference servers, the length of phases, and settings that do
     *     not affect what is learned, except by rounding. The caller must have checked any {@linkplain #isCorrection
     *     corrections}
     * @throws RunException of kind {@link FailureKind#INPUT} if they change anything else
     */
    public Recipe resumed(String source, String yamlText, List<String> overrides) {
        Recipe changed = read(source, yamlText, overrides);
        List<String> free = overrides.stream().filter(RecipeReader::isFree).toList();
        Recipe resumed = read(source, yamlText, free).connectedLike(changed);
        if (!overrides.stream().allMatch(RecipeReader::appliesOnResume)
                || !resumed.rollouts().equals(changed.rollouts())) {
            throw RunException.input(
                    "Cannot resume with these settings: only urls, api-key, folder, concurrency, timeout-seconds and"
                            + " probe-tolerance of rollouts may change, and steps, passes, evaluate-every, warnings,"
                            + " checkpoints.every and .keep-last, and engine.state-replicas, .gradient-checkpointing,"
                            + " .slots, .micro-batch-tokens, .head-chunk-tokens, .offload and .deterministic, a tracker's"
                            + " samples and model, and the keys of Python rewards and environments");
        }
        return resumed;
    }

    /** Returns whether an override sets a key that a resumed run may change, or one below {@code rollouts}. */
    public static boolean appliesOnResume(String override) {
        return override.startsWith("rollouts.") || isFree(override);
    }

    /** Returns whether an override is about rewards or the environment, whose Python code a resume may correct. */
    public static boolean isCorrection(String override) {
        String path = String.join(".", SetOption.parse(override).path().steps());
        return path.matches("(((phases|nodes)\\.[^.]+\\.)?rewards|environment)(\\..*)?");
    }

    private static boolean isFree(String override) {
        String path = String.join(".", SetOption.parse(override).path().steps());
        return AttemptKeys.contains(path)
                || isCorrection(override)
                || path.matches("trackers\\.(.+\\.)?(samples|model)")
                || path.matches("phases\\.[^.]+\\.(steps|passes|evaluate-every)|@steps|@num-train-epochs"
                        + "|@strict|@allow-warnings");
    }

    private static Optional<YamlNode> completionLength(List<String> overrides) {
        return new SettingOverrides(overrides).of(Setting.MAX_TOKENS).map(SetOption::value);
    }

    /** Returns the tree of what a recipe and its overrides state, without any default. */
    public YamlNode overridden(String source, String yamlText, List<String> overrides) {
        YamlNode root = parsed(source, yamlText);
        return UnicodeSpaces.named(yamlText, () -> overridden(source, root, overrides));
    }

    private YamlNode overridden(String source, YamlNode root, List<String> overrides) {
        if (JobRecipes.isJob(root)) {
            throw RunException.input(
                    "Cannot use %s here: it has a job, not a model (use train or check, or compare it with other jobs)",
                    source);
        }
        boolean isShort = defaults != null;
        if (isShort) {
            RecipeMigration.ofCopy(schema, source, root);
            ShortForms.expand(source, root, schema);
        } else {
            new RecipeMigration(schema).recipe(source, root);
        }
        SettingOverrides settings = new SettingOverrides(overrides);
        String dataset = PartFlags.dataset(root);
        for (SetOption option : settings.others()) {
            option.applyTo(root, isShort);
            if (isShort) {
                // The next override may refer to a name that this one introduced.
                ShortForms.expand(source, root, schema);
            }
        }
        if (isShort) {
            new PartFlags(settings.others()).applyData(root, dataset);
        }
        settings.applyTo(root, schema);
        return root;
    }

    /**
     * Reads only a recipe's name, so its components need not be registered.
     *
     * @param source name of the file, for messages
     * @throws RunException of kind {@link FailureKind#INPUT} if it isn't YAML, or has no name
     */
    public static String name(String source, String yamlText) {
        YamlNode root = parsed(source, yamlText);
        return (String) ScalarReader.read(String.class, required(root, NAME), NAME);
    }

    /**
     * Reads another kind of YAML file, as strictly as a recipe.
     *
     * @param kind the record that defines its keys
     * @param source name of the file, for messages
     * @param use extra check of the result; its error is reported with file and line
     * @throws RunException of kind {@link FailureKind#INPUT} if the file is invalid
     */
    public <T extends Record> T read(
            Class<T> kind, String source, String yamlText, Function<T, Optional<DeferredRecipeError>> use) {
        YamlNode root = complete(kind, parsed(source, yamlText));
        T read = kind.cast(records.read(kind, root, ""));
        requireUsable(use.apply(read), root);
        return read;
    }

    /**
     * Reads only the {@code engine} section of a recipe, whose components need not be registered.
     *
     * @param source name of the file, for messages
     * @throws RunException of kind {@link FailureKind#INPUT} if the section is missing or invalid
     */
    public EngineRecipe engine(String source, String yamlText) {
        YamlNode root = new RecipeMigration(schema).recipe(source, parsed(source, yamlText));
        return (EngineRecipe) records.read(EngineRecipe.class, required(root, "engine"), "engine");
    }

    /**
     * Reads {@code rewards} and {@code composer}, several rewards by name, or one, which is then named after its type.
     *
     * @param source name of the text, for messages
     * @throws RunException of kind {@link FailureKind#INPUT} if the text is invalid
     */
    public RewardRecipe rewards(String source, String yamlText) {
        YamlNode root = ShortForms.rewardsByName(parsed(source, yamlText));
        if (RecipeParts.isPart(root, "rewards")) {
            return (RewardRecipe) records.read(RewardRecipe.class, complete(RewardRecipe.class, root), "");
        }
        Reward reward = (Reward) records.read(Reward.class, complete(Reward.class, root), "");
        return RewardRecipe.of(schema.name(Reward.class, reward.getClass()), reward);
    }

    /**
     * Reads a sampler: its name, or a map with its type and keys.
     *
     * @param source name of the text, for messages
     * @param settings replace the defaults of its {@code settings}
     */
    public Sampler sampler(String source, String yamlText, SamplingSettings settings) {
        YamlNode root = complete(Sampler.class, parsed(source, yamlText));
        if (YamlPath.child(root, "settings").orElse(null) instanceof YamlNode.Mapping own) {
            YamlNode given = parsed(source, Json.tree(Records.values(settings)).toString());
            own.values()
                    .replaceAll((key, value) -> value.place().equals(Term.DEFAULT_OF.of(key))
                            ? YamlPath.child(given, key).orElseThrow()
                            : value);
        }
        return (Sampler) records.read(Sampler.class, root, "");
    }

    /**
     * Reads an evaluation's {@code task} and {@code rewards}, or only a task.
     *
     * @param source name of the text, for messages
     * @param otherwise reward channels to use if the text is only a task
     * @throws RunException of kind {@link FailureKind#INPUT} if the text is invalid
     */
    public TaskRecipe task(String source, String yamlText, SortedMap<String, Reward> otherwise) {
        YamlNode root = parsed(source, yamlText);
        return RecipeParts.isPart(root, "task")
                ? (TaskRecipe) records.read(TaskRecipe.class, complete(TaskRecipe.class, root), "")
                : new TaskRecipe((Task) records.read(Task.class, complete(Task.class, root), ""), otherwise);
    }

    /**
     * Reads some keys of a recipe. Any others must be known recipe keys, but their values are not read.
     *
     * @param kind a record whose keys are among the recipe's
     * @throws RunException of kind {@link FailureKind#INPUT} for anything wrong with those keys
     */
    public <T extends Record> T part(Class<T> kind, String source, String yamlText, List<String> overrides) {
        return part(kind, overridden(source, yamlText, overrides));
    }

    private <T extends Record> T part(Class<T> kind, YamlNode root) {
        RecipeParts.retain(kind, Recipe.class, root, "");
        return kind.cast(records.read(kind, complete(kind, root), ""));
    }

    /**
     * Reads a recipe's environment and episode keys, like {@link #part}. The text may also be just an environment
     * component.
     */
    public EnvironmentRecipe environment(String source, String yamlText, List<String> overrides) {
        YamlNode root = parsed(source, yamlText);
        YamlNode recipe = RecipeParts.isRecipe(root) ? root : ShortForms.map("environment", root);
        return part(EnvironmentRecipe.class, overridden(source, recipe, overrides));
    }

    private YamlNode complete(Class<?> type, YamlNode part) {
        return defaults == null ? part : defaults.complete(type, part);
    }

    /** Parses YAML; {@code source} names it in messages. */
    public static YamlNode parsed(String source, String yamlText) {
        return UnicodeSpaces.named(
                yamlText, () -> new YamlParser(source, line -> source + " line " + line).parse(yamlText));
    }

    private static YamlNode required(YamlNode root, String key) {
        return YamlPath.child(root, key)
                .orElseThrow(() -> RunException.input("Missing value: %s, %s", key, root.place()));
    }

    private static void requireUsable(Optional<DeferredRecipeError> found, YamlNode root) {
        found.ifPresent(error -> {
            throw RecordReader.failure(error.what(), YamlPath.nearest(root, error.path()), error.path());
        });
    }

    private static List<String> contradictions(String source, Recipe recipe) {
        try {
            return recipe.contradictions();
        } catch (RuntimeException e) {
            // Components are the only third-party code that runs here.
            throw new RunException(
                    FailureKind.INPUT,
                    "Cannot check %s: one of its components threw %s".formatted(source, OneLine.of(e)),
                    e);
        }
    }

    private static String contradictions(String source, YamlNode root, List<String> found) {
        List<String> located =
                found.stream().map(sentence -> located(root, sentence)).toList();
        return located.size() == 1
                ? located.get(0)
                : located.stream()
                        .map(sentence -> "\n  " + sentence)
                        .collect(Collectors.joining(
                                "", "Invalid %s: %d conflicting settings".formatted(source, located.size()), ""));
    }

    private static String located(YamlNode root, String sentence) {
        YamlNode near = YamlPath.nearest(root, Term.ABOUT.argumentIn(sentence).orElse(""));
        return sentence + ", " + near.place();
    }
}
