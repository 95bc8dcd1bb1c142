package org.waggle.driver.dataset.unread;

import java.util.List;
import java.util.Optional;
import org.waggle.common.message.Term;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.prompt.task.RowTask;

/** Stops at a column that the model may be meant to see, or to write. */
record UnreadTexts(UnreadColumns run, ColumnSurvey survey) {
    Optional<Warning> promptPart(boolean sharePrompts) {
        return new PromptParts(survey, sharePrompts)
                .all().stream()
                        .filter(run::isUnread)
                        .filter(this::mayJoinPrompt)
                        .findFirst()
                        .map(this::unseen)
                        .map(text -> sharePrompts
                                ? WarningKind.REPEATED_PROMPTS.of("nearly all rows share their prompt, and " + text)
                                : WarningKind.AMBIGUOUS_COLUMN.of(text));
    }

    /** Prompts that a model was trained on were named for another table, which may have lacked a context. */
    private boolean mayJoinPrompt(ColumnContent column) {
        return run.settings().hasDetectedPrompts()
                || (!run.hasNamedInput() && column.name().isPromptPart());
    }

    private String unseen(ColumnContent column) {
        return "the model would not see column %s, such as %s (to use it, or to confirm that it is not needed, set task.columns, now %s%s)"
                .formatted(column.shown(), column.sample(), run.roles(), run.template(List.of(column)));
    }

    /** Beside plain documents, a class or a further text may be what the model is to answer. */
    Optional<Warning> targetOfDocuments(List<ColumnContent> missed) {
        List<ColumnContent> columns = missed.stream()
                .filter(column -> run.settings().hasDetectedPrompts())
                .filter(column -> run.imitatesDocuments() && column.varies() && !column.isNested())
                .toList();
        return columns.stream()
                .filter(UnreadTexts::isClass)
                .findFirst()
                .or(() -> columns.stream()
                        .filter(column -> !column.name().isMetadata() && survey.hasOwnTexts(column))
                        .findFirst())
                .map(this::unlearned);
    }

    static boolean isClass(ColumnContent column) {
        return column.name().isClass() && (column.count(Trait.MARK) > 0 || column.isFlag());
    }

    private Warning unlearned(ColumnContent column) {
        String text = run.settings().columns().getOrDefault(RowTask.TEXT, RowTask.TEXT);
        return WarningKind.AMBIGUOUS_COLUMN.of(
                "the model would learn to write the texts, and not column %s, such as %s (to learn that column, use %s; to learn the texts, %s)"
                        .formatted(
                                column.shown(),
                                column.sample(),
                                Term.INPUT_AND_LABEL.of(text, column.path()),
                                Term.SET.of("task.columns.text=" + text)));
    }

    Optional<Warning> explanation(List<ColumnContent> missed) {
        return missed.stream()
                .filter(column -> run.imitatesEveryCompletion() && !run.imitatesDocuments() && !column.isNested())
                .filter(column -> !run.hasChosenTarget())
                .filter(column -> column.name().isExplanation() && column.varies() && column.isUsual(Trait.PHRASE))
                .findFirst()
                .map(column -> WarningKind.AMBIGUOUS_COLUMN.of(
                        "the model would not learn to write column %1$s, such as %2$s (to use it, or to confirm that it is not needed, set task.columns, now %3$s; a template joins columns, as in completion: \"{%1$s} {%4$s}\")"
                                .formatted(column.shown(), column.sample(), run.roles(), Quote.of(run.imitated()))));
    }
}
