package org.waggle.driver.dataset.unread;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Reports the columns without a role whose values could have changed what the model learns.
 *
 * @param imitates whether a phase trains on the rows' own completions
 * @param isSupervised whether a phase trains on the rows' completions, pairs or labels
 * @param readsImages whether the model could see images
 * @param isReadElsewhere tests a column's name for whether a reward, an environment or a series reads it
 */
public record UnreadColumns(
        RowTask settings,
        boolean imitates,
        boolean isSupervised,
        boolean readsImages,
        Predicate<String> isReadElsewhere) {
    private static final Pattern MEDIA = Pattern.compile("(?i)images?|(video|audio)s?([_ ]?(path|file)s?)?");

    /**
     * Returns whether the columns need a survey. Stated roles say what the model reads, but not which rows are tests.
     */
    public static boolean areSurveyed(RowTask settings) {
        return !settings.hasConfirmedColumns() || settings.heldOut() instanceof HeldOut.Marked;
    }

    /**
     * Returns the list of those columns, and a refusal if one of them may be what the run is about.
     *
     * @param findings what the rows' messages hold that is not read
     * @param sharePrompts whether nearly all rows have one of a few prompts
     */
    public List<Warning> of(ColumnSurvey survey, Findings findings, boolean sharePrompts) {
        List<ColumnContent> unread =
                survey.contents().stream().filter(this::isUnread).toList();
        Optional<Warning> splits = splits(survey);
        if (settings.hasConfirmedColumns()) {
            return splits.stream().toList();
        }
        NotableColumns notable = new NotableColumns(this);
        List<ColumnContent> missed = unread.stream().filter(notable::includes).toList();
        if (settings.hasTrainersColumns()) {
            return notable.warning(missed).stream().toList();
        }
        UnreadTexts texts = new UnreadTexts(this, survey);
        UnequalRows rows = new UnequalRows(this, survey);
        Optional<Warning> refusal = splits.or(() -> texts.targetOfDocuments(missed))
                .or(() -> rows.badReplies(missed))
                .or(() -> texts.explanation(missed))
                .or(() -> texts.promptPart(sharePrompts))
                .or(() -> new DoubtfulAnswers(this, survey).stop(unread))
                .or(() -> rows.badMessages(
                        findings.lostKeysOfReplies().filter(this::isUnread).filter(notable::includes)))
                .or(() -> rows.weights(unread));
        return Stream.of(refusal, media(unread), notable.warning(settings.hasDetectedPrompts() ? missed : List.of()))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns a refusal if a column seems to mark rows as tests that would be trained on, even if code reads it. */
    public Optional<Warning> splits(ColumnSurvey survey) {
        return new SplitMarks(settings.heldOut()).stop(survey.contents());
    }

    /** Only the rows show whether a column of media is empty, as it is in many datasets of text. */
    private Optional<Warning> media(List<ColumnContent> unread) {
        boolean lacksImages = readsImages && !has(RowTask.IMAGES);
        return unread.stream()
                .filter(column -> !hasNamedInput())
                .filter(column -> MEDIA.matcher(ColumnPath.root(column.path())).matches()
                        || (lacksImages && column.isUsual(Trait.IMAGE)))
                .findFirst()
                .map(column -> WarningKind.UNREAD_IMAGES.of(
                        "the model would answer without column '%s' (only images are read, by a vision-language model and with the role %s; if the text suffices, set task.columns, or remove the column)"
                                .formatted(ColumnPath.root(column.path()), RowTask.IMAGES)));
    }

    boolean isUnread(ColumnContent column) {
        String root = ColumnPath.root(column.path());
        return !isReadElsewhere.test(column.path())
                && !isReadElsewhere.test(root)
                && !settings.heldOut().readsColumn(root);
    }

    boolean imitatesDocuments() {
        return imitates && RowTask.isPlainText(settings.columns());
    }

    boolean imitatesEveryCompletion() {
        return imitates && !settings.hasPreferences() && !settings.hasLabels();
    }

    boolean has(String role) {
        return settings.columns().containsKey(role);
    }

    /** Returns the column that has a role; empty if none has. */
    String column(String role) {
        return settings.columns().getOrDefault(role, "");
    }

    String imitated() {
        return column(imitatedRole());
    }

    private String imitatedRole() {
        return Stream.of(RowTask.COMPLETION, RowTask.ANSWER)
                .filter(this::has)
                .findFirst()
                .orElse(RowTask.MESSAGES);
    }

    /** Whether the user has said which column is imitated or compared with, now or for the model's earlier training. */
    boolean hasChosenTarget() {
        String role = imitates ? imitatedRole() : RowTask.ANSWER;
        return !role.equals(RowTask.MESSAGES) && !settings.isDetected(role);
    }

    /** Whether the user has named the prompts of this very table. */
    boolean hasNamedInput() {
        return !settings.hasDetectedPrompts() && !settings.inputCol().isEmpty();
    }

    /** Returns the roles as a recipe states them. */
    String roles() {
        return settings.columns().entrySet().stream()
                .filter(role -> !role.getKey().equals(RowTask.TEXT))
                .map(role -> role.getKey() + ": " + Quote.of(role.getValue()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    /** Returns the advice to join the first of some columns that has texts to the prompt; empty if none has. */
    String template(List<ColumnContent> columns) {
        return columns.stream()
                .filter(column -> has(RowTask.PROMPT) && column.count(Trait.PHRASE) > 0)
                .findFirst()
                .map(column -> "; a template joins columns, as in prompt: \"{%s} {%s}\""
                        .formatted(column.shown(), Quote.of(column(RowTask.PROMPT))))
                .orElse("");
    }
}
