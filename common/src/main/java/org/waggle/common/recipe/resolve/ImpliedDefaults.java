package org.waggle.common.recipe.resolve;

import org.waggle.common.message.Term;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.ScalarReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;

/**
 * Adjusts filled-in defaults that depend on other keys: for example, {@code passes} overrides the default
 * {@code steps}. Values that the user set are kept.
 */
record ImpliedDefaults(AutoValues recipe, SettingOverrides settings) {
    private static final String WARM_UP = "optimizer.schedule.warm-up";

    void apply() {
        YamlNode root = recipe.recipe();
        boolean needsMetric = YamlPath.text(root, "checkpoints.result").equals("best");
        if (YamlPath.child(root, "phases").orElse(null) instanceof YamlNode.Items phases) {
            for (int i = 0; i < phases.items().size(); i++) {
                YamlNode phase = phases.items().get(i);
                adjust(phase);
                needsMetric |= isPositive(phase, "early-stopping.patience")
                        && YamlPath.text(phase, "early-stopping.metric").isEmpty();
            }
        }
        if (needsMetric && YamlPath.text(root, "checkpoints.best").isEmpty()) {
            replace(root, "checkpoints.best", "loss");
        }
    }

    private void adjust(YamlNode phase) {
        if (isPositive(phase, "passes")) {
            replaceDefault(phase, "steps", String.valueOf(PhaseRecipe.BY_PASSES));
        }
        // In transformers, the schedule with a warmup is constant_with_warmup.
        if (settings.of(Setting.SCHEDULE)
                .filter(option -> SettingValues.is(option.value(), "constant"))
                .isPresent()) {
            replaceDefault(phase, WARM_UP, "0");
        }
    }

    private static void replaceDefault(YamlNode phase, String path, String value) {
        YamlPath.at(phase, path).filter(old -> !old.origin().isStated()).ifPresent(old -> replace(phase, path, value));
    }

    private static void replace(YamlNode node, String path, String value) {
        String location = Term.DEFAULT_OF.of(RecordReader.lastKey(path));
        new SetOption(location, YamlPath.parse(path).orElseThrow(), new YamlNode.Scalar(value, false, location))
                .applyTo(node, true);
    }

    private static boolean isPositive(YamlNode node, String path) {
        return YamlPath.at(node, path)
                .filter(value -> (Double) ScalarReader.read(double.class, value, path) > 0)
                .isPresent();
    }
}
