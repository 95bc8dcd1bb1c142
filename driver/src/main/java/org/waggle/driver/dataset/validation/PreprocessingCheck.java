package org.waggle.driver.dataset.validation;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.Packing;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.Truncation;

/** Refuses truncation and preprocessing settings that the readers of a text dataset cannot honor. */
record PreprocessingCheck(RowTask settings, RequiredColumns required, ModelSpec model) {
    static final String CANNOT_TRUNCATE =
            "episodes, labelled completions and image prompts cannot be truncated (remove it, or raise task.max-tokens)";
    static final String ONLY_TEXT = "trl reads only text, directly for sft, pairs and rl phases (use standard)";

    /**
     * Checks the settings.
     *
     * @param task the dataset, or a task derived from it
     * @throws RunException if a setting cannot be honored
     */
    void require(Task task) {
        if (settings.truncate() != Truncation.NONE) {
            require(
                    !model.isEncoder(),
                    "truncate",
                    "an encoder needs its special tokens (set the model's key truncate instead)");
            require(!trainsVerifier() && !required.consumers().openEpisodes(), "truncate", CANNOT_TRUNCATE);
        }
        if (settings.preprocessing() instanceof Preprocessing.Trl rules) {
            require(!trainsVerifier() && task instanceof RowTask, "preprocessing", ONLY_TEXT);
            requireOneReading();
            boolean hasParts = (!required.reply() || required.label())
                    && required.consumers().sampledTokens(Split.TRAIN) == 0
                    && !model.isClassifier();
            String forPairs = "it is for a policy's preference pairs (set task.max-tokens and task.truncate)";
            require(rules.maxPromptTokens() == 0 || hasParts, "preprocessing.max-prompt-tokens", forPairs);
            require(rules.maxCompletionTokens() == 0 || hasParts, "preprocessing.max-completion-tokens", forPairs);
            require(
                    rules.shuffle() || settings.orderColumn().isPresent(),
                    "preprocessing.shuffle",
                    "rows have no order of their own (name an integer column as row_order in task.columns)");
            Stream.of(Split.values())
                    .filter(split -> rules.packingOf(split) != Packing.NONE)
                    .forEach(this::requirePackable);
        }
    }

    /**
     * Checks the limits of TRL preprocessing. The snapshot stores one tokenization per row, so the phases must share
     * one model and must not mix SFT with preference pairs. Also rejects SFT on an environment's expert, and prompt
     * columns that TRL would not add.
     */
    private void requireOneReading() {
        long models = required.consumers().phases().stream()
                .map(PhaseRecipe::model)
                .distinct()
                .count();
        require(
                models <= 1 && !(required.reply() && required.pair()),
                "preprocessing",
                "trl tokenizes rows for one model, and for either SFT or pairs (give each phase its own task)");
        require(
                !(required.reply() && required.consumers().openEpisodes()),
                "preprocessing",
                "trl cannot train on an environment's expert (use standard)");
        List<String> parts = settings.columns().keySet().stream()
                .filter(role -> RowTask.isPromptPart(role)
                        && !Set.of(RowTask.TOOLS, RowTask.TEMPLATE_VARIABLES, RowTask.IMAGES)
                                .contains(role))
                .toList();
        require(
                parts.isEmpty(),
                "preprocessing",
                "trl adds no columns to a prompt (set task.columns without %s)".formatted(String.join(", ", parts)));
    }

    /** A verifier is scored where a step or a completion ends, which truncation and TRL's tokenization would move. */
    private boolean trainsVerifier() {
        List<PhaseRecipe> phases = required.consumers().phases();
        return required.label()
                && (phases.isEmpty()
                        || phases.stream().anyMatch(phase -> phase.signals().contains(TrainingSignal.LABELS)));
    }

    private void requirePackable(Split split) {
        String key = split == Split.TRAIN ? "preprocessing.packing" : "preprocessing.held-out-packing";
        require(!settings.columns().containsKey(RowTask.IMAGES), key, "rows with images cannot be packed (remove it)");
        require(settings.maxTokens() > 0, key, "packs need a length (set task.max-tokens)");
        require(
                !required.pair() && !required.label() && required.consumers().sampledTokens(split) == 0,
                key,
                "only SFT rows that are not sampled from can be packed (remove it)");
    }

    static void require(boolean condition, String key, String reason) {
        if (!condition) {
            throw RunException.input("Cannot apply task.%s: %s", key, reason);
        }
    }
}
