package org.waggle.common.recipe.resolve;

import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.TableLength;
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
    private static final String RESULT = "checkpoints.result";
    private static final String PATIENCE = "early-stopping.patience";

    void apply() {
        YamlNode root = recipe.recipe();
        Optional<YamlNode> needsMetric = YamlPath.at(root, RESULT)
                .filter(any -> YamlPath.text(root, RESULT).equals("best"));
        for (YamlNode phase : YamlPath.items(root, "phases")) {
            adjust(phase);
            if (isPositive(phase, PATIENCE)
                    && YamlPath.text(phase, "early-stopping.metric").isEmpty()) {
                needsMetric = YamlPath.at(phase, PATIENCE);
            }
        }
        Stream<YamlNode> samplers =
                YamlPath.items(root, "phases").stream().flatMap(phase -> YamlPath.child(phase, "sampler").stream());
        if (Stream.concat(samplers, YamlPath.child(root, "evaluators").stream())
                        .anyMatch(CompletionLimits::statesLength)
                || isStated(root, "episodes.max-turn-tokens")) {
            replaceDefault(root, "validation.max-cut-reasoning", "1");
        }
        if (needsMetric.isPresent() && YamlPath.text(root, "checkpoints.best").isEmpty()) {
            // If the run has no such loss, the message has to lead to the key that asks for one.
            YamlNode cause = needsMetric.get();
            replace(
                    root,
                    "checkpoints.best",
                    "loss",
                    cause.origin() == YamlNode.Origin.WRITTEN ? " for " + cause.place() : "");
        }
    }

    private void adjust(YamlNode phase) {
        boolean isOpen = YamlPath.text(phase, "steps").equals(String.valueOf(PhaseRecipe.BY_PASSES));
        if (isPositive(phase, "passes")) {
            replaceDefault(phase, "steps", String.valueOf(PhaseRecipe.BY_PASSES));
        } else if (isOpen && onlyScores(phase)) {
            replaceDefault(phase, "passes", "1");
        } else if (isOpen && recipe.dataContext().generatesImages()) {
            // A diffusion model learns from a few images for hundreds of passes.
            replaceDefault(phase, "min-steps", String.valueOf(TableLength.USUAL_STEPS));
        } else if (isOpen) {
            // The phase may have 10 steps or 100,000, and needs evaluations to choose its best checkpoint from.
            replaceDefault(phase, "evaluate-every", "0.1");
        }
        if (isStated(phase, "objective.desirable-weight") || isStated(phase, "objective.undesirable-weight")) {
            replaceDefault(phase, "objective.balanced", "false");
        }
        if (isStated(phase, "optimizer.learning-rate") || isTuned()) {
            replaceDefault(phase, "optimizer.usual-updates", "0");
        }
        // In transformers, the schedule with a warmup is constant_with_warmup.
        if (settings.of(Setting.SCHEDULE)
                .filter(option -> SettingValues.is(option.value(), "constant"))
                .isPresent()) {
            replaceDefault(phase, WARM_UP, "0");
        }
    }

    static boolean onlyScores(YamlNode phase) {
        return YamlPath.text(phase, "completions").equals("given");
    }

    private boolean isTuned() {
        return recipe.at("tuning.type").filter(type -> !type.equals("none")).isPresent();
    }

    private static void replaceDefault(YamlNode phase, String path, String value) {
        if (YamlPath.at(phase, path).isPresent() && !isStated(phase, path)) {
            replace(phase, path, value, "");
        }
    }

    private static boolean isStated(YamlNode phase, String path) {
        return YamlPath.at(phase, path).filter(node -> node.origin().isStated()).isPresent();
    }

    private static void replace(YamlNode node, String path, String value, String cause) {
        String location = Term.DEFAULT_OF.of(RecordReader.lastKey(path)) + cause;
        new SetOption(location, YamlPath.parse(path).orElseThrow(), new YamlNode.Scalar(value, false, location))
                .applyTo(node, true);
    }

    static boolean isPositive(YamlNode node, String path) {
        return YamlPath.at(node, path)
                .filter(value -> (Double) ScalarReader.read(double.class, value, path) > 0)
                .isPresent();
    }
}
