package org.waggle.driver.dataset.validation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.format.RenderedChat;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.PromptInspection;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;

/** Notes where rows are read as documented, but otherwise than in TRL. That is routine, and so not a warning. */
record TrlDifferences(RowTask settings, RequiredColumns required, Schema schema, ModelSpec model) {
    List<String> lines() {
        if (required.consumers().phases().isEmpty() || settings.preprocessing() instanceof Preprocessing.Trl) {
            return List.of();
        }
        Stream<Optional<String>> ofDetection =
                settings.hasDetectedPrompts() ? Stream.of(ignoredText(), addedParts()) : Stream.empty();
        return Stream.concat(ofDetection, Stream.of(templatedText()))
                .flatMap(Optional::stream)
                .map(Log.NOTE::concat)
                .toList();
    }

    /**
     * Returns a note if SFT uses other columns where TRL would train on {@code text}. SFTTrainer reads that column
     * unless there are columns named exactly {@code messages}, or {@code prompt} and {@code completion}.
     */
    private Optional<String> ignoredText() {
        boolean isAsInTrl = RowTask.isPlainText(settings.columns())
                || settings.columns().containsValue(RowTask.MESSAGES)
                || (settings.columns().containsValue(RowTask.PROMPT)
                        && settings.columns().containsValue(RowTask.COMPLETION));
        return schema.find(RowTask.TEXT)
                .filter(text -> required.consumers().imitate() && !isAsInTrl)
                .filter(text -> !text.equals(settings.columns().get(RowTask.MESSAGES)))
                .map(text ->
                        ("SFT builds its examples from the columns %1$s, whereas TRL trains on all of column '%2$s' (for that,"
                                        + " set dataset_text_field=\"%2$s\" in Python, or --dataset-text-field %2$s)")
                                .formatted(
                                        String.join(
                                                ", ",
                                                new TreeSet<>(settings.columns().values())),
                                        text));
    }

    private Optional<String> addedParts() {
        Map<String, String> kept = new LinkedHashMap<>(settings.columns());
        kept.keySet()
                .removeIf(role ->
                        RowTask.extendsText(role) || role.equals(RowTask.SYSTEM) || role.equals(RowTask.HISTORY));
        Set<String> added = new TreeSet<>(settings.columns().values());
        added.removeAll(kept.values());
        return Optional.of(added)
                .filter(names -> !names.isEmpty()
                        && (kept.containsValue(RowTask.PROMPT) || kept.containsValue(RowTask.MESSAGES)))
                .map(names -> "the prompt includes the %s %s, which TRL does not add (to leave that out, use %s)"
                        .formatted(
                                names.size() == 1 ? "column" : "columns",
                                String.join(", ", names),
                                ColumnHints.options(kept)));
    }

    private Optional<String> templatedText() {
        String sample = schema.sample(RowTask.PROMPT).asText();
        boolean isTemplated = model.prompts() instanceof PromptRecipe.Chat
                && RowInspection.isTrlPrompt(settings, RowTask.PROMPT)
                && !required.consumers().openEpisodes()
                && RenderedChat.marker(sample).isEmpty()
                && !new PromptInspection(TokenizerCache.prompts(model))
                        .isRendered(new Problem("", sample, "", Map.of()));
        return Optional.of(model.name())
                .filter(any -> isTemplated)
                .map(
                        ("text in column 'prompt' becomes a user message in the chat template; TRL uses it as it is (for that,"
                                        + " use " + Term.SET.of("models.%s.prompts=plain") + ")")::formatted);
    }
}
