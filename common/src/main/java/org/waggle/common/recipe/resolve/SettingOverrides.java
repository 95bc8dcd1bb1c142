package org.waggle.common.recipe.resolve;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;

/**
 * Applies the overrides that name a {@link Setting}. They are applied last, because the other overrides decide which
 * phases and components exist. They never replace a value from {@code --set}, which is more specific.
 */
final class SettingOverrides {
    /** The prefix that marks an override's target as a setting's name rather than a recipe path. */
    static final String MARK = "@";

    private static final String PHASES = "phases";

    private final List<SetOption> options;

    SettingOverrides(List<String> overrides) {
        this.options = overrides.stream().map(SetOption::parse).toList();
    }

    /** Returns the overrides that name a recipe path rather than a setting. */
    List<SetOption> others() {
        return options.stream()
                .filter(option -> Setting.ALL.stream().noneMatch(setting -> names(option, setting)))
                .toList();
    }

    Optional<SetOption> of(Setting setting) {
        return options.stream().filter(option -> names(option, setting)).reduce((first, last) -> last);
    }

    private static boolean names(SetOption option, Setting setting) {
        return option.path().steps().equals(List.of(MARK + setting.names().get(0)));
    }

    /**
     * Writes the settings into an unresolved recipe.
     *
     * @throws RunException if a setting would have no effect
     */
    void applyTo(YamlNode root, RecipeSchema schema) {
        chooseEpochs(root, schema);
        for (Setting setting : Setting.ALL) {
            of(setting)
                    .ifPresent(option -> SettingValues.of(setting, option.value())
                            .ifPresent(value -> apply(setting, value, root, schema)));
        }
    }

    /**
     * Makes the epochs setting override the recipe's steps. As in transformers, setting steps to -1 without epochs
     * means three epochs.
     */
    private void chooseEpochs(YamlNode root, RecipeSchema schema) {
        of(Setting.EPOCHS)
                .ifPresent(epochs -> apply(Setting.STEPS, SettingValues.word("-1", epochs.value()), root, schema));
        of(Setting.STEPS)
                .map(SetOption::value)
                .filter(steps -> SettingValues.is(steps, "-1"))
                .ifPresent(steps -> inPhases(Setting.EPOCHS, root, schema).stream()
                        .filter(path -> YamlPath.at(root, path).isEmpty())
                        .forEach(path -> set(root, path, SettingValues.word("3", steps))));
    }

    private static void apply(Setting setting, YamlNode value, YamlNode root, RecipeSchema schema) {
        List<String> paths = inPhases(setting, root, schema);
        String key = setting.keys().get(0);
        if (!paths.isEmpty()) {

            paths.forEach(path -> set(root, path, value));
        } else if (setting.scope() == Setting.Scope.RUN) {
            copiesOfTask(key, root).forEach(path -> set(root, path, value));
            set(root, key, value);
        } else if (setting.scope() == Setting.Scope.MODEL) {
            List<String> models = children(root, "models");
            set(root, "models.%s.%s".formatted(models.size() == 1 ? models.get(0) : "policy", key), value);
        } else if (!setting.equals(Setting.MAX_TOKENS) || !mayEvaluate(root)) {
            throw RunException.input(
                    "Cannot apply %s: %s has no %s (remove the setting; waggle methods NAME lists a method's keys)",
                    value.place(), String.join(" or ", children(root, PHASES)), String.join(" or ", setting.keys()));
        }
    }

    /** Returns the paths of a key of the run's task in the phases whose own task is the same. */
    private static List<String> copiesOfTask(String key, YamlNode root) {
        Function<String, Optional<String>> task =
                path -> YamlPath.at(root, path).map(YamlText::sorted);
        return IntStream.range(0, YamlPath.items(root, PHASES).size())
                .mapToObj(index -> "%s[%d].".formatted(PHASES, index))
                .filter(phase -> key.startsWith("task.")
                        && task.apply(phase + "task")
                                .filter(own -> task.apply("task").equals(Optional.of(own)))
                                .isPresent())
                .map(phase -> phase + key)
                .toList();
    }

    /** A run with labels is evaluated without a reward of its own. */
    private static boolean mayEvaluate(YamlNode root) {
        return !children(root, "rewards").isEmpty()
                || children(root, "task").stream().anyMatch(List.of("input-col", "label-col", "label-type")::contains);
    }

    private static List<String> children(YamlNode root, String key) {
        return YamlPath.child(root, key).map(YamlPath::children).orElse(List.of());
    }

    private static List<String> inPhases(Setting setting, YamlNode root, RecipeSchema schema) {
        List<String> paths = new ArrayList<>();
        List<YamlNode> phases = YamlPath.items(root, PHASES);
        for (int i = 0; i < phases.size(); i++) {
            String phase = PHASES + "[" + i + "]";
            setting.paths(new PhaseKeys(schema, phases.get(i), phase)).forEach(path -> paths.add(phase + "." + path));
        }
        return paths;
    }

    private static void set(YamlNode root, String path, YamlNode value) {
        YamlPath steps =
                YamlPath.parse(path).orElseThrow(() -> RunException.input("Invalid key: %s, %s", path, value.place()));
        if (steps.in(root).filter(SettingOverrides::isFromSet).isEmpty()) {
            new SetOption(value.place(), steps, value.copy()).applyTo(root, true);
        } else if (value instanceof YamlNode.Mapping keys
                && steps.in(root).orElseThrow() instanceof YamlNode.Mapping given) {
            keys.values().forEach(given.values()::putIfAbsent);
        }
    }

    static boolean isFromSet(YamlNode value) {
        return value.origin() == YamlNode.Origin.OVERRIDE;
    }
}
