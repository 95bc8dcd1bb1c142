package org.waggle.driver.dataset.validation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.warning.DataWarning;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.dataset.source.ClassLabels;
import org.waggle.executor.task.Preprocessing;
import org.waggle.executor.task.RowTask;

/** Warns when inferred column roles make a run train on other data than TRL would use, or than the columns suggest. */
record ColumnHints(RowTask settings, RequiredColumns required, Schema schema) {
    private static final Pattern CLASSES =
            Pattern.compile("(?i)\\s*(category|class|intent|sentiment|topic|emotion|tag|labels?)(_\\w+)?\\s*");
    private static final Pattern REASONING = Pattern.compile(
            "(?i)\\s*(?!(has|is|use|enable)_)(\\w+_)?(solution|reasoning|rationale|cot|chain_of_thought|thinking|explanation)(_(content|trace|trajectory))?\\s*");

    private static final Pattern REJECTED = Pattern.compile("(?i)\\s*(\\w+_)?(rejected|dispreferred)(_\\w+)?\\s*");

    List<Warning> warnings() {
        if (required.consumers().phases().isEmpty()
                || settings.preprocessing() instanceof Preprocessing.Trl
                || !DatasetFormats.inferred(schema).equals(settings.columns())) {
            return List.of();
        }
        return Stream.of(
                        ignoredText(),
                        ignoredPrompt(),
                        unusedAnswer(),
                        unusedReasoning(),
                        unusedTools(),
                        unusedRejection(),
                        addedParts(),
                        tokenIds())
                .flatMap(Optional::stream)
                .map(DataWarning.COLUMNS_UNLIKE_TRL::of)
                .toList();
    }

    /**
     * Returns a hint if SFT uses other columns where TRL would train on {@code text}. SFTTrainer reads that column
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

    private Optional<String> ignoredPrompt() {
        boolean isReadByTrl = required.consumers().train().sampledTokens() > 0
                || settings.columns().containsValue(RowTask.COMPLETION);
        Map<String, String> roles = new LinkedHashMap<>(settings.columns());
        roles.keySet().removeIf(role -> RowTask.isPromptPart(role) || role.equals(RowTask.MESSAGES));
        roles.put(RowTask.PROMPT, RowTask.PROMPT);
        return schema.find(RowTask.PROMPT)
                .filter(column -> isReadByTrl && !settings.columns().containsValue(column))
                .map(column -> "column '%s' is not used, whereas TRL takes its prompts from it (for that, use %s)"
                        .formatted(column, options(roles)));
    }

    private Optional<String> unusedAnswer() {
        if (!required.consumers().imitate() || !RowTask.isPlainText(settings.columns())) {
            return Optional.empty();
        }
        return answerCandidate(settings, schema.names())
                .map(column -> "SFT trains on all of column '%s' and does not use '%s' (%s)"
                        .formatted(settings.columns().get(RowTask.PROMPT), column, asAnswer(settings, column)));
    }

    private Optional<String> unusedReasoning() {
        Map<String, String> roles = new LinkedHashMap<>(settings.columns());
        String target = roles.getOrDefault(RowTask.COMPLETION, roles.get(RowTask.ANSWER));
        if (target == null || !required.consumers().imitate() || !roles.containsKey(RowTask.PROMPT)) {
            return Optional.empty();
        }
        return unused(REASONING.asMatchPredicate()).map(column -> {
            roles.put(RowTask.COMPLETION, column);
            return ("SFT trains on column '%s' without the reasoning in '%s' (to train on that instead, use %s; for"
                            + " both, join them in one column)")
                    .formatted(target, column, options(roles));
        });
    }

    private Optional<String> unusedTools() {
        return unused(RowTask.TOOLS::equalsIgnoreCase)
                .filter(column -> !required.consumers().openEpisodes())
                .map(
                        "the model is not shown column '%s' (for that, list it in task.columns as prompt_tools)"
                                ::formatted);
    }

    /** Returns a hint if SFT reads one side of what look like preference pairs in an unknown layout. */
    private Optional<String> unusedRejection() {
        Map<String, String> roles = new LinkedHashMap<>(settings.columns());
        Optional<String> target = Stream.of(RowTask.COMPLETION, RowTask.MESSAGES, RowTask.ANSWER)
                .filter(roles::containsKey)
                .findFirst();
        if (target.isEmpty()
                || settings.hasPreferences()
                || !required.consumers().imitate()) {
            return Optional.empty();
        }
        return unused(REJECTED.asMatchPredicate().and(column -> !schema.isScalar(column)))
                .map(column -> {
                    roles.put(RowTask.CHOSEN, roles.remove(target.get()));
                    roles.put(RowTask.REJECTED, column);
                    return "SFT does not use column '%s' (if the rows are preference pairs, use --method dpo %s)"
                            .formatted(column, options(roles));
                });
    }

    private Optional<String> unused(Predicate<String> name) {
        return schema.names().stream()
                .filter(name)
                .filter(column -> !settings.columns().containsValue(column))
                .findFirst();
    }

    /** Returns a hint if the model must write the index of a class, which no prompt explains as a choice. */
    Optional<String> classIndices(ClassLabels classes) {
        boolean isChoice = settings.columns().keySet().stream()
                .anyMatch(role -> role.equals(RowTask.CHOICES) || role.startsWith(RowTask.CHOICE));
        boolean isTarget = required.consumers().imitate()
                || required.consumers().train().rewards().values().stream().anyMatch(Consumers::needsAnswer);
        return Stream.of(RowTask.COMPLETION, RowTask.ANSWER)
                .flatMap(role -> schema.find(settings.columns().getOrDefault(role, "")).stream())
                .filter(column -> isTarget && !isChoice)
                .flatMap(column -> classes.names().getOrDefault(column, List.of()).stream()
                        .limit(1)
                        .map(first -> ("column '%s' holds class indices, so the model learns to write 0 instead of"
                                        + " '%s' (for the names, map it to a new column with ClassLabel.int2str)")
                                .formatted(column, first)))
                .findFirst();
    }

    /** Suggests an answer column: an unused column that is named like a class label, or else the only unused column. */
    static Optional<String> answerCandidate(RowTask settings, List<String> names) {
        List<String> unused = names.stream()
                .filter(name -> !settings.columns().containsValue(name))
                .toList();
        return unused.stream()
                .filter(CLASSES.asMatchPredicate())
                .findFirst()
                .or(() -> unused.stream().filter(name -> unused.size() == 1).findFirst());
    }

    /**
     * Returns advice on the settings that make a column the answer. The advice lists the other roles too, because
     * explicit roles turn detection off.
     */
    static String asAnswer(RowTask settings, String column) {
        Map<String, String> roles = new LinkedHashMap<>(settings.columns());
        roles.put(RowTask.ANSWER, column);
        return "if '%s' is the answer, use %s".formatted(column, options(roles));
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
                        .formatted(names.size() == 1 ? "column" : "columns", String.join(", ", names), options(kept)));
    }

    private Optional<String> tokenIds() {
        return schema.find("input_ids")
                .filter(column -> required.consumers().imitate())
                .map(column ->
                        "column 'input_ids' and its labels are not used, unlike in TRL: the text is tokenized again");
    }

    private static String options(Map<String, String> roles) {
        return roles.entrySet().stream()
                .map(role -> "--set task.columns.%s=%s".formatted(role.getKey(), role.getValue()))
                .collect(Collectors.joining(" "));
    }
}
