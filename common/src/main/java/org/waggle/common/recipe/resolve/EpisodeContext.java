package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Records;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;

/**
 * Chooses the default of {@link EpisodeRecipe#maxContextTokens}, so that observations do not use up the tokens that the
 * policy may write. A stated {@code max-tokens} goes on bounding both, as in TRL.
 */
record EpisodeContext(AutoValues recipe) {
    private static final String PATH = "episodes." + EpisodeRecipe.CONTEXT;
    private static final String SLOTS = "engine.slots";
    private static final int FEWEST_CPU_SLOTS = 16;

    /** Leaves the key to {@link #fitted} if nobody has stated a length. Evaluators count only if no phase samples. */
    void open() {
        YamlNode root = recipe.recipe();
        List<YamlNode> samplers = YamlPath.items(root, "phases").stream()
                .flatMap(phase -> YamlPath.child(phase, "sampler").stream())
                .toList();
        Stream<YamlNode> sampling = samplers.isEmpty() ? recipe.node("evaluators").stream() : samplers.stream();
        if (CompletionLimits.hasEnvironment(root)
                && sampling.noneMatch(CompletionLimits::statesLength)
                && recipe.node("episodes").orElse(null) instanceof YamlNode.Mapping limits) {
            limits.values()
                    .computeIfPresent(
                            EpisodeRecipe.CONTEXT,
                            (key, value) -> value.origin() == YamlNode.Origin.DEFAULT
                                    ? new YamlNode.Scalar("0", false, Term.AUTO_OF.of(PATH))
                                    : value);
        }
    }

    /**
     * Returns the recipe with the longest context that fits in memory. The shortest takes no more than the prompt and
     * the completion are planned with anyway, and observations get what those leave unused.
     *
     * @param engine chooses a recipe's automatic settings for GPUs
     */
    Recipe fitted(Recipe given, UnaryOperator<Recipe> engine) {
        if (!recipe.wasDecided(PATH)) {
            return given;
        }
        int least = given.episodes().leastContext(given.longestCompletion());
        int usual = given.episodes().usualContext(given.longestCompletion());
        Optional<Recipe> fitting = Stream.iterate(usual, tokens -> tokens > least, tokens -> tokens / 2)
                .flatMap(tokens -> slots(with(given, tokens)).stream())
                .filter(each -> recipe.context().fits(engine.apply(each)))
                .findFirst();
        Recipe chosen = fitting.orElseGet(() -> with(given, least));
        String tokens = String.valueOf(chosen.episodes().maxContextTokens());
        recipe.context().decided(PATH, tokens, "room for observations, as far as memory allows");
        if (chosen.engine().slots() != given.engine().slots()) {
            recipe.context().decided(SLOTS, String.valueOf(chosen.engine().slots()), "as many episodes as fit");
        }
        return chosen;
    }

    /** Fewer episodes at once only cost time, so they come before shorter ones. A GPU's plan lowers them by itself. */
    private List<Recipe> slots(Recipe given) {
        if (!recipe.wasDecided(SLOTS) || recipe.context().cluster().hasGpus()) {
            return List.of(given);
        }
        return IntStream.iterate(given.engine().slots(), slots -> slots >= FEWEST_CPU_SLOTS, slots -> slots / 2)
                .mapToObj(slots -> Records.with(given, "engine", Records.with(given.engine(), "slots", slots)))
                .toList();
    }

    private static Recipe with(Recipe given, int tokens) {
        return Records.with(given, "episodes", given.episodes().withContext(tokens));
    }
}
