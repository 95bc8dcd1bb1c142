package org.waggle.driver.dataset.unread;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Split;
import org.waggle.common.message.Term;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Reports the columns without a role whose values could have changed what the model learns: text that the other columns
 * lack, lists, and values that tell rows apart, such as a split, a weight or a tolerance.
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
    private static final Pattern SPLIT_FLAG = Pattern.compile(
            "(?i)(is|in)[_ ]?(train(ing)?|test|val(idation)?|eval|dev)([_ ]?set)?|(is[_ ]?)?h[eo]ld[_ ]?out");

    /**
     * Returns the list of those columns, and a refusal if one of them may be what the run is about.
     *
     * @param findings what the rows' messages hold that is not read
     * @param sharePrompts whether nearly all rows have one of a few prompts
     */
    public List<Warning> of(ColumnSurvey survey, Findings findings, boolean sharePrompts) {
        List<Map.Entry<String, ColumnContent>> unread =
                survey.contents().entrySet().stream().filter(this::isMissed).toList();
        Optional<Warning> refusal = unread.stream()
                .filter(column -> column.getValue().varies())
                .sorted(Comparator.comparingInt(UnreadColumns::urgency))
                .flatMap(column -> ambiguity(column.getKey(), column.getValue(), sharePrompts).stream())
                .findFirst()
                .or(() -> promptPart(survey))
                .or(() -> otherTruth(survey))
                .or(() -> judgedAnswer(survey))
                .or(() -> tolerance(survey))
                .or(() -> ratedReplies(findings))
                .or(() -> weights(survey))
                .filter(any -> !settings.hasTrainersColumns());
        return Stream.of(refusal, media(survey), listed(unread))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Marks of splits come first, since the advice for any other column would confirm that they are not needed. */
    private static int urgency(Map.Entry<String, ColumnContent> column) {
        if (marksSplits(column.getKey(), column.getValue())) {
            return 0;
        }
        return ColumnName.of(column.getKey()).isClass() ? 1 : 2;
    }

    private static boolean marksSplits(String column, ColumnContent content) {
        return content.splits() == content.rows()
                || SPLIT_FLAG.matcher(ColumnPath.leaf(column)).matches();
    }

    private boolean isMissed(Map.Entry<String, ColumnContent> path) {
        return matters(ColumnName.of(ColumnPath.leaf(path.getKey())), path.getValue()) && !isRead(path.getKey());
    }

    private boolean isRead(String path) {
        return isReadElsewhere.test(path) || isReadElsewhere.test(ColumnPath.root(path));
    }

    /** Only the rows show whether a column of media is empty, as it is in many datasets of text. */
    private Optional<Warning> media(ColumnSurvey survey) {
        boolean lacksImages = readsImages && !has(RowTask.IMAGES);
        return survey.contents().entrySet().stream()
                .filter(path -> !isRead(path.getKey()) && !settings.hasTrainersColumns())
                .filter(path -> MEDIA.matcher(ColumnPath.root(path.getKey())).matches()
                        || (lacksImages
                                && path.getValue().isUsual(path.getValue().images())))
                .findFirst()
                .map(path -> WarningKind.UNREAD_IMAGES.of(
                        "the model would answer without column '%s' (only images are read, by a vision-language model and with the role %s; if the text suffices, set task.columns, or remove the column)"
                                .formatted(ColumnPath.root(path.getKey()), RowTask.IMAGES)));
    }

    private Optional<Warning> ambiguity(String column, ColumnContent content, boolean sharePrompts) {
        if (marksSplits(column, content) && !settings.heldOut().splitsByHash()) {
            return Optional.of(
                    WarningKind.AMBIGUOUS_COLUMN.of(
                            "column %s seems to mark splits, with values such as %s, but all its rows would be trained on (%s)"
                                    .formatted(
                                            Quote.of(column),
                                            content.sample(),
                                            settings.heldOut() instanceof HeldOut.Marked
                                                    ? "to hold some out, mark them as test in a column named split; to train on all, use "
                                                            + Term.SET.of("task.held-out=" + Split.HELD_OUT_SHARE)
                                                    : "select the training rows; to train on all, remove the column or set task.columns")));
        }
        if (mayMarkBadReplies(column, content)) {
            return Optional.of(badReplies("column " + Quote.of(column), content, "select the good rows with SQL"));
        }
        ColumnName name = ColumnName.of(column);
        // Other nested fields are judged as possible parts of the prompt.
        if (!column.equals(ColumnPath.leaf(column))) {
            return Optional.empty();
        }
        boolean isText = !name.isMetadata() && content.isUsual(content.phrases());
        if (imitates && RowTask.isPlainText(settings.columns())) {
            return Optional.of(WarningKind.AMBIGUOUS_COLUMN.of(unreadReplies(column, content)))
                    .filter(any -> isText || isClassOfText(name, content));
        }
        if (isText && sharePrompts) {
            return Optional.of(WarningKind.REPEATED_PROMPTS.of(
                    "nearly all rows share their prompt, and " + unseen(column, content)));
        }
        return Optional.of(WarningKind.AMBIGUOUS_COLUMN.of(unreadExplanations(column, content)))
                .filter(any -> isText && name.isExplanation() && imitatesEveryCompletion());
    }

    private boolean mayMarkBadReplies(String column, ColumnContent content) {
        ColumnName name = ColumnName.of(ColumnPath.leaf(column));
        boolean isRating = name.isRating() && !name.isMetadata() && !content.isUsual(content.phrases());
        return imitatesEveryCompletion()
                && !RowTask.isPlainText(settings.columns())
                && (isRating || content.verdicts() == content.rows());
    }

    private Optional<Warning> ratedReplies(Findings findings) {
        return findings.lostKeysOfReplies()
                .filter(key -> key.getValue().varies() && isMissed(key))
                .filter(key -> mayMarkBadReplies(key.getKey(), key.getValue()))
                .findFirst()
                .map(key -> badReplies(
                        "key %s of the assistant's messages".formatted(Quote.of(key.getKey())),
                        key.getValue(),
                        "select the good rows with SQL, or give the bad turns weight: 0"));
    }

    private Warning badReplies(String marks, ColumnContent content, String remedy) {
        return WarningKind.AMBIGUOUS_COLUMN.of(
                "SFT would imitate every row, although %s may mark some as bad, with values such as %s (%s; to train on all, set task.columns, now %s)"
                        .formatted(marks, content.sample(), remedy, roles()));
    }

    /** An aggregated table has one row for many, so training on each once would change the shares of its labels. */
    private Optional<Warning> weights(ColumnSurvey survey) {
        return survey.contents().entrySet().stream()
                .filter(column -> isSupervised && column.getValue().varies() && !isRead(column.getKey()))
                .filter(column -> column.getValue().isUsual(column.getValue().weights()))
                .findFirst()
                .map(column -> WarningKind.AMBIGUOUS_COLUMN.of(
                        "all rows would count equally, although column %s seems to say how much each counts, with values such as %s (repeat the rows with SQL, and drop the column; to count them equally, set task.columns, now %s)"
                                .formatted(
                                        Quote.of(column.getKey()),
                                        column.getValue().sample(),
                                        roles())));
    }

    private Optional<Warning> promptPart(ColumnSurvey survey) {
        return survey.possiblePromptParts().stream()
                .filter(path -> !isRead(path))
                .findFirst()
                .map(path -> WarningKind.AMBIGUOUS_COLUMN.of(
                        unseen(path, Objects.requireNonNull(survey.contents().get(path)))));
    }

    /** In a log, {@code answer} or {@code response} is what some model said. */
    private Optional<Warning> otherTruth(ColumnSurvey survey) {
        String answer = imitates ? imitated() : settings.columns().getOrDefault(RowTask.ANSWER, "");
        ColumnName name = ColumnName.of(answer);
        return survey.contents().entrySet().stream()
                .filter(column -> !answer.isEmpty()
                        && !settings.hasPreferences()
                        && !column.getKey().contains("."))
                .filter(column -> rivals(ColumnName.of(column.getKey()), name))
                .filter(column -> column.getValue().marks() > 0 && !isRead(column.getKey()))
                .findFirst()
                .map(column -> WarningKind.AMBIGUOUS_COLUMN.of(
                        "column %s would count as the right answer, although column %s differs from it in %s (to say which is right, set task.columns, now %s)"
                                .formatted(
                                        answer,
                                        Quote.of(column.getKey()),
                                        Quote.rows(column.getValue().marks()),
                                        roles())));
    }

    /**
     * One accepted answer is enough to imitate, but a reward must accept all. Beside a ground truth, {@code answer} is
     * a reply.
     */
    private boolean rivals(ColumnName other, ColumnName answer) {
        boolean isTrusted = answer.isTruth() || answer.isSolution();
        return (other.isTruth() && !isTrusted)
                || (other.isAlternative()
                        && !isSupervised
                        && (!isTrusted || other.words().size() > 1));
    }

    /** A verdict is about the ground truth, unless the table has a reply that it could judge. */
    private Optional<Warning> judgedAnswer(ColumnSurvey survey) {
        boolean hasReply = has(RowTask.COMPLETION)
                || survey.contents().keySet().stream()
                        .map(ColumnName::of)
                        .anyMatch(name -> !name.isVerdict() && (name.isReply() || name.isSolution()));
        return survey.contents().entrySet().stream()
                .filter(column -> has(RowTask.ANSWER) && !isSupervised && !hasReply && !isRead(column.getKey()))
                .filter(column -> ColumnName.of(column.getKey()).isVerdict()
                        && column.getValue().varies())
                .filter(column ->
                        column.getValue().verdicts() == column.getValue().rows())
                .findFirst()
                .map(column -> WarningKind.AMBIGUOUS_COLUMN.of(
                        "every row's answer would be paid for, although column %s may mark some as wrong (select the right rows with SQL; to use all, set task.columns, now %s)"
                                .formatted(Quote.of(column.getKey()), roles())));
    }

    private Optional<Warning> tolerance(ColumnSurvey survey) {
        return survey.contents().keySet().stream()
                .filter(column -> has(RowTask.ANSWER) && !isSupervised && !isRead(column))
                .filter(column -> ColumnName.of(column).isTolerance())
                .findFirst()
                .map(column -> WarningKind.AMBIGUOUS_COLUMN.of(
                        "no reward reads column %s, so a reply within that tolerance may score 0 (read it in a reward function; or give the reward numeric its tolerance, and set task.columns, now %s)"
                                .formatted(Quote.of(column), roles())));
    }

    private String unseen(String column, ColumnContent content) {
        return "the model would not see column %s, such as %s (to use it, or to confirm that it is not needed, set task.columns, now %s%s)"
                .formatted(Quote.of(column), content.sample(), roles(), template(List.of(Map.entry(column, content))));
    }

    private String unreadExplanations(String column, ColumnContent content) {
        return "the model would not learn to write column %s, such as %s (to use it, or to confirm that it is not needed, set task.columns, now %s; a template joins columns, as in completion: \"{%s} {%s}\")"
                .formatted(Quote.of(column), content.sample(), roles(), Quote.of(column), Quote.of(imitated()));
    }

    private String imitated() {
        return settings.columns()
                .getOrDefault(RowTask.COMPLETION, settings.columns().getOrDefault(RowTask.ANSWER, ""));
    }

    private String unreadReplies(String column, ColumnContent content) {
        String text = settings.columns().getOrDefault(RowTask.TEXT, RowTask.TEXT);
        return "the model would learn to write the texts, and not column %s, such as %s (to learn that column, use %s; to learn the texts, %s)"
                .formatted(
                        Quote.of(column),
                        content.sample(),
                        Term.SET.of("task.columns.prompt=" + text, "task.columns.answer=" + column),
                        Term.SET.of("task.columns.text=" + text));
    }

    /** Beside a plain document, a category is more likely the answer to it than metadata. */
    private boolean isClassOfText(ColumnName name, ColumnContent content) {
        return name.isClass()
                && imitates
                && RowTask.isPlainText(settings.columns())
                && (content.marks() > 0 || content.isFlag());
    }

    private Optional<Warning> listed(List<Map.Entry<String, ColumnContent>> unread) {
        List<String> items = unread.stream()
                .map(column -> "%s (%s, such as %s)"
                        .formatted(
                                Quote.of(column.getKey()),
                                Quote.rows(column.getValue().rows()),
                                column.getValue().sample()))
                .toList();
        return items.isEmpty()
                ? Optional.empty()
                : Optional.of(WarningKind.UNREAD_COLUMNS.of(
                        "columns that are not read: %s. %s".formatted(Quote.listed(items), remedy(unread))));
    }

    private String remedy(List<Map.Entry<String, ColumnContent>> unread) {
        if (settings.hasTrainersColumns()) {
            List<String> read = settings.columns().values().stream().sorted().toList();
            return ("As in TRL, the model gets only %s. To use another column, move its value there with dataset.map; to"
                            + " confirm that it is not needed, remove it")
                    .formatted(ColumnPath.listed(read));
        }
        return "To use one, or to confirm that none is needed, set task.columns, now %s%s; to select rows, use SQL"
                .formatted(roles(), template(unread));
    }

    private boolean matters(ColumnName name, ColumnContent content) {
        if (name.isSourceOfPrompt() || isSpareReference(name, content)) {
            return false;
        }
        if (content.isUsual(content.sentences()) || (content.varies() && content.isUsual(content.splits()))) {
            return true;
        }
        if (isClassOfText(name, content)) {
            return true;
        }
        if (name.isMetadata()) {
            return false;
        }
        if (content.flags() == content.rows()) {
            return content.isFlag() && content.varies() && !name.isProvenance();
        }
        return content.isUsual(content.phrases())
                || content.isUsual(content.lists())
                || shortValuesMatter(name, content);
    }

    private boolean shortValuesMatter(ColumnName name, ColumnContent content) {
        if (name.isRating()) {
            return content.varies() && imitatesEveryCompletion();
        }
        // A second answer may be the right one, even if the first mentions it.
        return (name.isContent() && content.isUsual(has(RowTask.ANSWER) ? content.added() : content.marks()))
                || (content.varies() && content.marks() > 0);
    }

    /** Whether a column is one more solution beside a ground truth or a pair, which is what the rows are judged by. */
    private boolean isSpareReference(ColumnName name, ColumnContent content) {
        if (settings.hasPreferences()) {
            return name.isSolution() || name.isAnswer();
        }
        boolean imitatesAnswer = imitates && !has(RowTask.COMPLETION) && !has(RowTask.MESSAGES);
        return has(RowTask.ANSWER)
                && !imitatesAnswer
                && (name.isSolution() || (name.isAnswer() && content.isUsual(content.sentences())));
    }

    private boolean imitatesEveryCompletion() {
        return imitates && !settings.hasPreferences() && !settings.hasLabels();
    }

    private boolean has(String role) {
        return settings.columns().containsKey(role);
    }

    private String roles() {
        return settings.columns().entrySet().stream()
                .filter(role -> !role.getKey().equals(RowTask.TEXT))
                .map(role -> role.getKey() + ": " + Quote.of(role.getValue()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private String template(List<Map.Entry<String, ColumnContent>> unread) {
        return unread.stream()
                .filter(column -> has(RowTask.PROMPT) && column.getValue().phrases() > 0)
                .findFirst()
                .map(column -> "; a template joins columns, as in prompt: \"{%s} {%s}\""
                        .formatted(
                                Quote.of(column.getKey()),
                                Quote.of(settings.columns().getOrDefault(RowTask.PROMPT, ""))))
                .orElse("");
    }
}
