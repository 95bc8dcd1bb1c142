package org.waggle.common.recipe.resolve;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Records;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.DefaultKeys.Undecided;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;
import org.waggle.common.spi.Reward;

/**
 * Resolves a recipe by filling in defaults and {@code auto} keys.
 *
 * @param schema the known keys and components
 * @param records parses resolved subtrees
 * @param context information about the cluster, models and data
 */
record RecipeDefaults(RecipeSchema schema, RecordReader records, ResolutionContext context) {
    private static final String NODES = "nodes";
    private static final String KV_CACHE = "engine.kv-cache-mib";
    private static final String PRECISION = "engine.precision";

    /** The engine keys whose {@code auto} the memory plan may change. */
    private static final Map<Choice, String> FITTED = Map.of(
            Choice.LANES, "lanes",
            Choice.GPUS_PER_LANE, "gpus-per-lane",
            Choice.LANES_PER_TASK, "lanes-per-task",
            Choice.SLOTS, "slots",
            Choice.MICRO_BATCH, "micro-batch-tokens");

    /**
     * Resolves a whole recipe. Nodes come last, because they inherit from the rest.
     *
     * @param undecided receives what stops a new run, while a begun one has its stored value
     */
    void complete(String source, YamlNode root, SettingOverrides settings, Consumer<RunException> undecided) {
        if (!(root instanceof YamlNode.Mapping recipe)) {
            return;
        }
        // Report unknown keys first, since a missing key may just be misspelt.
        RecordReader.requireKnown(Recipe.class, recipe, "");
        requireEssentials(source, recipe);
        YamlNode nodes = recipe.values().remove(NODES);
        AutoValues choices = new AutoValues(recipe, schema, records, context);
        InheritedFormat inherited = new InheritedFormat(choices);
        List<String> partlyStated = inherited.partlyStated();
        complete(Recipe.class, recipe, "", recipe);
        partlyStated.forEach(inherited::complete);
        followGpusInPrecision(recipe);
        followAutomaticLanes(recipe);
        new CompletionLengths(choices, settings.of(Setting.MAX_TOKENS).map(SetOption::value)).adjust();
        new EpisodeContext(choices).open();
        new ImpliedDefaults(choices, settings).apply();
        new StopTokens(choices).adjust();
        new VerifiedRewards(choices, undecided).apply();
        if (nodes != null) {
            recipe.values().put(NODES, nodes);
        }
        NodeInheritance.fill(recipe);
        Type type = RecipeSchema.key(Recipe.class, NODES).component().getGenericType();
        YamlPath.child(recipe, NODES).ifPresent(filled -> complete(type, filled, NODES, recipe));
    }

    /** A GPU without bfloat16 computes in float32 in any case, and the memory plan must count that. */
    private void followGpusInPrecision(YamlNode.Mapping recipe) {
        if (recipe.values().get("engine") instanceof YamlNode.Mapping engine
                && engine.values().get("precision") instanceof YamlNode.Scalar value
                && value.origin() == YamlNode.Origin.DEFAULT
                && context.gpuPrecision().equals(Optional.of(Precision.FLOAT32))) {
            engine.values().put("precision", new YamlNode.Scalar("float32", false, value.place()));
            context.decided(PRECISION, "float32", "the GPUs cannot multiply bfloat16");
        }
    }

    /**
     * Lets the keys that decide how the gradient is summed follow the cluster if {@code lanes} does. So a recipe that
     * states its lanes keeps giving the same bits on every cluster.
     */
    private void followAutomaticLanes(YamlNode.Mapping recipe) {
        AutoValues choices = new AutoValues(recipe, schema, records, context);
        if (choices.wasDecided("engine.lanes")) {
            follow(recipe, "gpus-per-lane", context.cluster().gpus() > 1);
            follow(recipe, "lanes-per-task", choices.lanesPerTask() > 1);
            follow(recipe, "gradient-transport", choices.roundsGradients());
        }
    }

    /** Resolves an omitted engine key as {@code auto}. Users are shown the choice only if it is not the default. */
    private void follow(YamlNode.Mapping recipe, String key, boolean differs) {
        if (recipe.values().get("engine") instanceof YamlNode.Mapping engine
                && engine.values().get(key) instanceof YamlNode.Scalar value
                && value.origin() == YamlNode.Origin.DEFAULT
                && differs) {
            engine.values().put(key, new YamlNode.Scalar("auto", false, value.place()));
            complete(EngineRecipe.class, engine, "engine", recipe);
        }
    }

    /** Resolves the settings that need a valid recipe: model revisions, and sizes that depend on the memory plan. */
    Recipe finish(Recipe recipe, YamlNode root) {
        Recipe pinned =
                (Recipe) new RecordReader(schema, new RevisionPinning(recipe, context)).read(Recipe.class, root, "");
        AutoValues choices = new AutoValues(root, schema, records, context);
        Map<Choice, String> open = new EnumMap<>(FITTED);
        open.values().removeIf(key -> !choices.wasDecided("engine." + key));
        boolean choosesCache = open.containsKey(Choice.SLOTS) && recipe.engine().kvCacheMib() == 0;
        boolean choosesEngine = !open.isEmpty() && context.cluster().hasGpus();
        UnaryOperator<Recipe> fitted =
                each -> choosesEngine ? Records.with(each, "engine", context.fitted(each, open.keySet())) : each;
        Recipe sized = new EpisodeContext(choices).fitted(recipe, fitted);
        EngineRecipe engine = fitted.apply(sized).engine();
        Recipe finished = Records.with(Records.with(pinned, "episodes", sized.episodes()), "engine", engine);
        if (!choosesEngine) {
            return finished;
        }
        open.forEach((choice, key) -> context.decided(
                "engine." + key, String.valueOf(Records.values(engine).get(key)), choice.meaning()));
        if (choosesCache && engine.kvCacheMib() > 0) {
            context.decided(KV_CACHE, String.valueOf(engine.kvCacheMib()), "as much as fits the GPU");
        }
        return finished;
    }

    /** Resolves a standalone recipe fragment. */
    YamlNode complete(Class<?> type, YamlNode part) {
        return complete(type, part, "", part);
    }

    private YamlNode complete(Type type, YamlNode node, String path, YamlNode recipe) {
        DefaultKeys keys = new DefaultKeys(schema);
        YamlNode filled = keys.filled(type, node, path);
        if (type.equals(Recipe.class)
                && YamlPath.child(filled, "models").orElse(null) instanceof YamlNode.Mapping models) {
            models.values().values().forEach(this::pinRun);
        }
        AutoValues choices = new AutoValues(recipe, schema, records, context);
        while (!keys.undecided().isEmpty()) {
            Undecided next = keys.undecided().remove();
            if (next.choice() == Choice.EVALUATORS && new LabelChoices(choices, next).lacksReward()) {
                // Last, so that no default of training follows a reward that only evaluates.
                YamlNode json = new YamlNode.Scalar("json", false, Term.DEFAULT_OF.of("rewards"));
                next.record()
                        .values()
                        .put("rewards", ShortForms.map("label", keys.filled(Reward.class, json, "rewards.label")));
            }
            Optional<YamlNode> decided = choices.of(next);
            if (decided.isEmpty()) {
                next.record().values().remove(next.key());
                continue;
            }
            if (isWorthTelling(next.choice(), decided.get())) {
                context.decided(
                        next.path(),
                        YamlText.shown(decided.get()),
                        next.choice().meaning());
            }
            next.record().values().put(next.key(), keys.filled(next.type(), decided.get(), next.path()));
        }
        return filled;
    }

    private static boolean isWorthTelling(Choice choice, YamlNode value) {
        return switch (choice) {
            case MODEL, REWARD, WEIGHTS, LABEL_MAPS -> false;
            case LABEL_TYPE -> !SettingValues.is(value, "");
            default -> true;
        };
    }

    /** A run's latest model changes while it trains, so a resolved recipe names the checkpoint instead. */
    private void pinRun(YamlNode model) {
        if (model instanceof YamlNode.Mapping keys
                && keys.values().get("path") instanceof YamlNode.Scalar path
                && !path.text().isBlank()) {
            keys.values().put("path", new YamlNode.Scalar(context.resultOf(path.text()), path.quoted(), path.place()));
        }
    }

    /** Reports missing {@code models} and {@code task} keys in one message. */
    private static void requireEssentials(String source, YamlNode.Mapping recipe) {
        List<String> missing = new ArrayList<>();
        for (String key : List.of("models", "task")) {
            if (!recipe.values().containsKey(key)) {
                missing.add(key);
            }
        }
        if (!missing.isEmpty()) {
            throw new RunException(FailureKind.INPUT, """
                    Missing value: %s of %s (a recipe names at least its model, its data and a reward, such as
                      models: {policy: SmolLM2-135M-Instruct}
                      task: sums.jsonl
                      rewards: math)""".formatted(String.join(" and ", missing), source));
        }
    }
}
