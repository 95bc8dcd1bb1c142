package org.waggle.common.recipe.resolve;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.migration.RecipeMigration;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;

/**
 * The rule for continuing a run: a key that neither its user's recipe of then nor that of now states takes its stored
 * value. So neither a new release nor another cluster changes a begun run. The exception is a value that follows from
 * an edit, as the weight of an added reward does. The three trees are those at one path.
 *
 * @param stored the run's resolved recipe
 * @param given the user's recipe of then
 * @param unedited what that recipe resolves to today; if it differs from the new resolution, an edit is the cause
 */
record KeptValues(BegunRun run, Optional<YamlNode> stored, Optional<YamlNode> given, Optional<YamlNode> unedited) {
    /** Each run of a series has its own seed, and follows the cluster, the data and the wishes of its own day. */
    private static final Pattern OF_EACH_RUN = Pattern.compile("seed|engine|trackers|(.*\\.)?task\\.(format|columns)");

    /** The names in these maps come from the model or the data, so an automatic one is kept or replaced as a whole. */
    private static final Pattern OF_NAMES = Pattern.compile(".*\\.(prompts\\.variables|columns|extract)");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d{1,3})?");

    /** Reads the trees of a whole run. */
    static KeptValues of(BegunRun run, RecipeDefaults defaults) {
        YamlNode stored = RecipeReader.parsed(run.source(), run.recipe());
        Optional<YamlNode> given = run.given().map(yaml -> RecipeReader.parsed("given.yaml", yaml));
        return new KeptValues(
                run,
                Optional.of(new RecipeMigration(defaults.schema()).recipe(run.source(), stored)),
                given,
                given.flatMap(then -> resolved(then.copy(), defaults)));
    }

    private static Optional<YamlNode> resolved(YamlNode given, RecipeDefaults defaults) {
        try {
            defaults.complete("given.yaml", given, new SettingOverrides(List.of()), stored -> {});
            return Optional.of(given);
        } catch (RunException e) {
            // Its model or its data may be gone, which is often the reason for an edit.
            return Optional.empty();
        }
    }

    /** Applies the rule to a part of a resolved recipe, in place if possible. */
    YamlNode in(YamlNode own, String path) {
        // Omitting warnings ends a strict mode, as in AttemptKeys.
        if (stored.isEmpty() || path.equals("warnings")) {
            return own;
        }
        if (run.isOfSeries() && OF_EACH_RUN.matcher(path).matches()) {
            return path.endsWith("task.columns") && areChosenAsBefore(own, stored.get()) ? stored.get() : own;
        }
        // A map that was empty, as the rewards may be, has no key by which to keep today's defaults out.
        boolean wasEmpty =
                stored.get() instanceof YamlNode.Mapping then && then.values().isEmpty();
        boolean isWhole = !isStated(own) && (wasEmpty || OF_NAMES.matcher(path).matches());
        if (own instanceof YamlNode.Mapping keys && !isWhole && type(own).equals(type(stored.get()))) {
            if (path.equals("evaluators")) {
                keys.values().entrySet().removeIf(each -> isNewDefault(each.getKey(), each.getValue()));
            }
            keys.values().replaceAll((key, value) -> below(key).in(value, RecordReader.below(path, key)));
            return own;
        }
        if (own instanceof YamlNode.Items list && list.items().stream().anyMatch(YamlNode.Mapping.class::isInstance)) {
            List<String> names = YamlPath.children(list);
            for (int i = 0; i < names.size(); i++) {
                String below = RecordReader.below(path, names.get(i)).replace(".[", "[");
                list.items().set(i, below(names.get(i)).in(list.items().get(i), below));
            }
            return own;
        }
        if (isPinned(own)) {
            return stored.get();
        }
        return isKept(own, path) ? kept(own, stored.get(), path) : own;
    }

    /** A series with custom columns continues on the table that it has trained on, so they count as confirmed. */
    private static boolean areChosenAsBefore(YamlNode own, YamlNode then) {
        return own instanceof YamlNode.Mapping roles
                && own.origin() == YamlNode.Origin.AUTO
                && !roles.chosenKeys().isEmpty()
                && StoredPrompts.columns(Optional.of(own)).equals(StoredPrompts.columns(Optional.of(then)));
    }

    /** Whether the run has stored a model's name with its commit, which the Hub may since have moved on from. */
    private boolean isPinned(YamlNode own) {
        return own instanceof YamlNode.Scalar name
                && stored.orElse(null) instanceof YamlNode.Scalar then
                && then.text().matches(Pattern.quote(name.text()) + "@" + ModelRecipe.COMMIT);
    }

    /** Whether the run lacks a value that neither the user nor an edit has brought in. */
    private boolean isNewDefault(String key, YamlNode own) {
        return below(key).stored.isEmpty()
                && !isStated(own)
                && (unedited.isEmpty() || below(key).unedited.isPresent());
    }

    private KeptValues below(String step) {
        return new KeptValues(
                run,
                stored.flatMap(node -> YamlPath.child(node, step)),
                given.flatMap(node -> YamlPath.child(node, step)),
                unedited.flatMap(node -> YamlPath.child(node, step)));
    }

    private boolean isKept(YamlNode own, String path) {
        return (!isStated(own) || AttemptKeys.isAuto(path, own))
                && given.stream().allMatch(then -> then.shown().startsWith("auto") || AttemptKeys.isAuto(path, then))
                && unedited.stream().allMatch(then -> YamlText.sorted(then).equals(YamlText.sorted(own)));
    }

    private static boolean isStated(YamlNode node) {
        return node.origin().isStated()
                || YamlPath.children(node).stream()
                        .flatMap(step -> YamlPath.child(node, step).stream())
                        .anyMatch(KeptValues::isStated);
    }

    private YamlNode kept(YamlNode own, YamlNode value, String path) {
        if (!canonical(own).equals(canonical(value))) {
            run.log().note("the run keeps %s: %s, as it began".formatted(path, YamlText.shown(value)));
        }
        return value;
    }

    private static String canonical(YamlNode value) {
        String text = YamlText.shown(
                value instanceof YamlNode.Mapping keys
                        ? new YamlNode.Mapping(new TreeMap<>(keys.values()), keys.place())
                        : value);
        return NUMBER.matcher(text).matches()
                ? new BigDecimal(text).stripTrailingZeros().toString()
                : text;
    }

    /** A stored recipe has only the name of a component without keys. */
    private static String type(YamlNode node) {
        return node instanceof YamlNode.Scalar name ? name.text() : YamlPath.text(node, "type");
    }
}
