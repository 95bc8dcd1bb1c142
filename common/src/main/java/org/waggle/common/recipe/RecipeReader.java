package org.waggle.common.recipe;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Json;

/**
 * Reads a recipe, strictly: what it doesn't understand wholly it refuses, with one message that says file, line, path,
 * what and remedy.
 */
public final class RecipeReader {
    private static final Pattern SENTENCE = Pattern.compile("[A-Z][a-z]+(?: value:)? ([^ :]+).*", Pattern.DOTALL);

    private static final String NAME = "name";

    private final RecipeSchema schema;
    private final RecordReader records;
    private final @Nullable RecipeDefaults defaults;

    /** A reader of complete recipes, such as runs keep, that knows the given components. */
    public RecipeReader(ComponentRegistry registry) {
        this.schema = new RecipeSchema(registry);
        this.records = new RecordReader(schema);
        this.defaults = null;
    }

    /**
     * A reader of recipes as people write them, which may leave out what has a default.
     *
     * @param around decides what defaults can't know
     */
    public RecipeReader(ComponentRegistry registry, Surroundings around) {
        this.schema = new RecipeSchema(registry);
        this.records = new RecordReader(schema);
        this.defaults = new RecipeDefaults(schema, records, around);
    }

    /**
     * Reads a recipe.
     *
     * @param source name of the file, for messages
     * @param yamlText what the file holds
     * @param overrides {@code path=value} in the order of the command line, such as {@code phases.grpo.steps=3}; a
     *     value is YAML, replaces what the file says, and is checked as strictly
     * @throws RunException of kind {@link FailureKind#INPUT} for anything wrong with it
     */
    public Recipe read(String source, String yamlText, List<String> overrides) {
        return read(source, yamlText, overrides, recipe -> Optional.empty());
    }

    /**
     * Reads a recipe, and tries it.
     *
     * @param use extra check of a valid recipe; its objection is reported with file and line
     * @throws RunException of kind {@link FailureKind#INPUT} for anything wrong with it
     */
    public Recipe read(
            String source, String yamlText, List<String> overrides, Function<Recipe, Optional<Objection>> use) {
        return OddSpaces.named(yamlText, () -> tried(source, yamlText, overrides, use));
    }

    private Recipe tried(
            String source, String yamlText, List<String> overrides, Function<Recipe, Optional<Objection>> use) {
        YamlNode root = overridden(source, yamlText, overrides);
        if (defaults == null) {
            NodeInheritance.fill(root);
        } else {
            defaults.complete(source, root, new SettingOverrides(overrides));
        }
        Recipe recipe = (Recipe) records.read(Recipe.class, root, "");
        List<String> found = contradictions(source, recipe);
        if (!found.isEmpty()) {
            throw new RunException(FailureKind.INPUT, contradictions(source, root, found));
        }
        requireUsable(use.apply(recipe), root);
        // Last, because trying the recipe has downloaded its models.
        return defaults == null ? recipe : defaults.finish(recipe, root);
    }

    /**
     * A recipe as it was given, whose components, model and data aren't looked at.
     *
     * @param source name of the file, for messages
     * @param overrides as {@link #read} takes them
     * @throws RunException of kind {@link FailureKind#INPUT} if it isn't YAML, or an override has no place in it
     */
    public GivenRecipe given(String source, String yamlText, List<String> overrides) {
        boolean isNamed = YamlPath.child(parsed(source, yamlText), NAME).isPresent()
                || overrides.stream().anyMatch(RecipeReader::isName);
        YamlNode root = overridden(source, yamlText, overrides);
        // Default evaluators get this length later, so the tree may not show it.
        String length = completionLength(overrides)
                .map(value -> "# " + value.place() + "\n")
                .orElse("");
        return new GivenRecipe(
                (String) ScalarReader.read(String.class, required(root, NAME), NAME),
                isNamed,
                YamlText.sorted(root) + length);
    }

    /**
     * Reads a run's stored recipe in order to resume it.
     *
     * @param overrides may change only the connection to inference servers, the state replicas, and the length of
     *     phases
     * @throws RunException of kind {@link FailureKind#INPUT} if they change anything else
     */
    public Recipe resumed(String source, String yamlText, List<String> overrides) {
        Recipe changed = read(source, yamlText, overrides);
        List<String> free = overrides.stream()
                .filter(override -> StateReplicas.isSetBy(override) || setsLength(override))
                .toList();
        Recipe resumed = read(source, yamlText, free).connectedLike(changed);
        if (!overrides.stream().allMatch(RecipeReader::appliesOnResume)
                || !resumed.rollouts().equals(changed.rollouts())) {
            throw RunException.input(
                    "Cannot resume with these settings: only urls, api-key, folder, concurrency, timeout-seconds and"
                            + " probe-tolerance of rollouts may change, and engine.state-replicas, steps and passes");
        }
        return resumed;
    }

    /** Returns whether an override sets a phase's length, the state replicas or a key below {@code rollouts}. */
    public static boolean appliesOnResume(String override) {
        return override.startsWith("rollouts.") || StateReplicas.isSetBy(override) || setsLength(override);
    }

    private static boolean setsLength(String override) {
        return String.join(".", SetOption.parse(override).path().steps())
                .matches("phases\\.[^.]+\\.(steps|passes)|@steps|@num-train-epochs");
    }

    private static Optional<YamlNode> completionLength(List<String> overrides) {
        return new SettingOverrides(overrides).of(Setting.MAX_TOKENS).map(SetOption::value);
    }

    private static boolean isName(String override) {
        return override.startsWith(NAME + "=");
    }

    private YamlNode overridden(String source, String yamlText, List<String> overrides) {
        return OddSpaces.named(yamlText, () -> overridden(source, parsed(source, yamlText), overrides));
    }

    private YamlNode overridden(String source, YamlNode root, List<String> overrides) {
        if (JobRecipes.isJob(root)) {
            throw RunException.input(
                    "Cannot use %s here: it has a job, not a model (use train or check, or compare it with other jobs)",
                    source);
        }
        boolean isShort = defaults != null;
        if (isShort) {
            ShortForms.writeOut(source, root);
        }
        SettingOverrides settings = new SettingOverrides(overrides);
        for (SetOption option : settings.others()) {
            option.applyTo(root, isShort);
            if (isShort) {
                // The next one may name what this one has brought.
                ShortForms.writeOut(source, root);
            }
        }
        settings.applyTo(root, schema);
        return root;
    }

    /**
     * The name of a recipe, whose components need not be known.
     *
     * @param source name of the file, for messages
     * @throws RunException of kind {@link FailureKind#INPUT} if it isn't YAML, or has no name
     */
    public static String name(String source, String yamlText) {
        YamlNode root = parsed(source, yamlText);
        return (String) ScalarReader.read(String.class, required(root, NAME), NAME);
    }

    /**
     * Reads a file of another kind, as strictly as a recipe.
     *
     * @param kind what its keys are
     * @param source name of the file, for messages
     * @param use extra check of what was read; its objection is reported with file and line
     * @throws RunException of kind {@link FailureKind#INPUT} for anything wrong with it
     */
    public <T extends Record> T read(
            Class<T> kind, String source, String yamlText, Function<T, Optional<Objection>> use) {
        YamlNode root = complete(kind, parsed(source, yamlText));
        T read = kind.cast(records.read(kind, root, ""));
        requireUsable(use.apply(read), root);
        return read;
    }

    /**
     * Reads the part of a recipe that says how work is cut up, whatever components the rest names.
     *
     * @param source name of the file, for messages
     * @throws RunException of kind {@link FailureKind#INPUT} for anything wrong with it
     */
    public EngineRecipe engine(String source, String yamlText) {
        YamlNode root = parsed(source, yamlText);
        return (EngineRecipe) records.read(EngineRecipe.class, required(root, "engine"), "engine");
    }

    /**
     * Reads the part of a recipe that judges: {@code rewards} and {@code composer}, or a single reward, which is then
     * the channel of its type's name.
     *
     * @param source name of the text, for messages
     * @throws RunException of kind {@link FailureKind#INPUT} for anything wrong with it
     */
    public RewardRecipe rewards(String source, String yamlText) {
        YamlNode root = parsed(source, yamlText);
        if (isPart(root, "rewards")) {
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
            YamlNode given =
                    parsed(source, Json.tree(RecipeWriter.settings(settings)).toString());
            own.values()
                    .replaceAll((key, value) -> value.place().equals("default of " + key)
                            ? YamlPath.child(given, key).orElseThrow()
                            : value);
        }
        return (Sampler) records.read(Sampler.class, root, "");
    }

    /**
     * Reads the part of a recipe that a model is measured on: {@code task} and {@code rewards}, or a task alone.
     *
     * @param source name of the text, for messages
     * @param otherwise channels of a task alone
     * @throws RunException of kind {@link FailureKind#INPUT} for anything wrong with it
     */
    public TaskRecipe task(String source, String yamlText, SortedMap<String, Reward> otherwise) {
        YamlNode root = parsed(source, yamlText);
        if (isPart(root, "task")) {
            return (TaskRecipe) records.read(TaskRecipe.class, complete(TaskRecipe.class, root), "");
        }
        if (otherwise.isEmpty()) {
            throw RunException.input(
                    "Missing value: --reward (%s has no rewards; the environment's own is --reward environment)",
                    source);
        }
        return new TaskRecipe((Task) records.read(Task.class, complete(Task.class, root), ""), otherwise);
    }

    /**
     * Reads some keys of a recipe. The others must exist, but their values are not read.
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

    /** As {@link #part}; the text may also be a single environment. */
    public EnvironmentRecipe environment(String source, String yamlText, List<String> overrides) {
        YamlNode root = parsed(source, yamlText);
        YamlNode recipe = RecipeParts.isRecipe(root) ? root : ShortForms.map("environment", root);
        return part(EnvironmentRecipe.class, overridden(source, recipe, overrides));
    }

    /** Whether it has a key of a recipe; a component, which has a type, may have one of that name too. */
    private static boolean isPart(YamlNode root, String key) {
        return root instanceof YamlNode.Mapping mapping
                && mapping.values().containsKey(key)
                && !mapping.values().containsKey("type");
    }

    private YamlNode complete(Class<?> type, YamlNode part) {
        return defaults == null ? part : defaults.complete(type, part);
    }

    static YamlNode parsed(String source, String yamlText) {
        return OddSpaces.named(
                yamlText, () -> new YamlParser(source, line -> source + " line " + line).parse(yamlText));
    }

    private static YamlNode required(YamlNode root, String key) {
        return YamlPath.child(root, key)
                .orElseThrow(() -> RunException.input("Missing value: %s, %s", key, root.place()));
    }

    private static void requireUsable(Optional<Objection> found, YamlNode root) {
        found.ifPresent(objection -> {
            YamlNode near = YamlPath.parse(objection.path())
                    .map(path -> path.deepest(root))
                    .orElse(root);
            throw RecordReader.failure(objection.what(), near, objection.path());
        });
    }

    private static List<String> contradictions(String source, Recipe recipe) {
        try {
            return recipe.contradictions();
        } catch (RuntimeException e) {
            // Only components run code of others here.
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
        Matcher matcher = SENTENCE.matcher(sentence);
        return matcher.matches()
                ? YamlPath.parse(matcher.group(1))
                        .map(path ->
                                "%s, %s".formatted(sentence, path.deepest(root).place()))
                        .orElse(sentence)
                : sentence;
    }
}
