package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.List;
import java.util.regex.Pattern;
import org.waggle.common.data.Records;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Labels;

/**
 * What the non-empty values of one column hold. Each count is a number of rows.
 *
 * @param added values that add to what the row's other columns give the model
 * @param marks those of them that are not a word of that text either, and no date, hash or address
 * @param phrases those of them with a few words, or the name of an image
 * @param sentences those of them with more words than a category or a title has
 * @param lists those of them that list several numbers or texts
 * @param flags booleans, and lists of them
 * @param verdicts values that pass or fail something, such as 0, yes or rejected
 * @param splits values that name a split, such as {@code test}
 * @param images values that are bytes, or the names of images
 * @param weights numbers that seem to say how much their row counts
 * @param first the first value
 * @param other the first value that differs from it; empty if there is none
 */
record ColumnContent(
        long rows,
        long added,
        long marks,
        long phrases,
        long sentences,
        long lists,
        long flags,
        long verdicts,
        long splits,
        long images,
        long weights,
        String first,
        String other)
        implements Serializable {
    private static final int PHRASE_WORDS = 3;
    private static final int SENTENCE_WORDS = 7;

    /** A word; in a script without spaces, two characters. Code's punctuation separates words too. */
    private static final Pattern WORD = Pattern.compile(
            "[\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsThai}]{1,2}|[^\\s,;()\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsThai}]{1,64}");

    private static final Pattern SPLIT =
            Pattern.compile("(?i)train(ing)?|val(id(ation)?)?|dev|test(ing)?|eval(uation)?|h[eo]ld[-_ ]?out");

    private static final Pattern VERDICT = Pattern.compile(
            "(?i)-?[01](\\.0)?|[yn]|approved|accepted|rejected|pending|pass(ed)?|fail(ed|ure)?|success|ok|error|wrong|(dis)?like|(thumbs.?)?(up|down)");

    /** Values that say when and where a row was made, or which one it is. */
    private static final Pattern STAMP =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d([T ]\\S+)?|\\p{XDigit}{8}[\\p{XDigit}-]{8,}|[a-z][a-z0-9]*://\\S+");

    /** Describes the value at a path, given the texts of its row that are read. */
    static ColumnContent of(String path, JsonNode value, ReadTexts read) {
        List<String> texts = ReadTexts.leaves(value);
        boolean isFlag =
                ReadTexts.scalars(value).allMatch(item -> Schema.typed(item).isBoolean());
        List<String> added =
                texts.stream().filter(text -> !isFlag && !read.has(text)).toList();
        long words = added.stream()
                .mapToLong(text ->
                        WORD.matcher(text).results().limit(SENTENCE_WORDS).count())
                .max()
                .orElse(0);
        return new ColumnContent(
                1,
                count(!added.isEmpty()),
                count(added.stream()
                        .anyMatch(text ->
                                !read.hasWord(text) && !STAMP.matcher(text).matches())),
                count(words >= PHRASE_WORDS || added.stream().anyMatch(DataFormat.IMAGES::fits)),
                count(words >= SENTENCE_WORDS),
                count(texts.size() > 1 && !added.isEmpty()),
                count(isFlag),
                count(Labels.isWord(value.asText())
                        || VERDICT.matcher(value.asText()).matches()),
                count(SPLIT.matcher(value.asText()).matches()),
                count(value.equals(Schema.ANY_BINARY) || texts.stream().anyMatch(DataFormat.IMAGES::fits)),
                count(Schema.typed(value).isNumber() && isWeight(ColumnName.of(path), value.asDouble(), read)),
                Quote.of(Schema.typed(value)),
                "");
    }

    /** A weight or a count that the example mentions is that of its subject, such as a product. */
    private static boolean isWeight(ColumnName name, double value, ReadTexts read) {
        return name.isRowWeight()
                || (name.isBareAmount() && !read.mentions(name.words().get(0), value));
    }

    private static long count(boolean isTrue) {
        return isTrue ? 1 : 0;
    }

    ColumnContent and(ColumnContent later) {
        String differing = later.first.equals(first) ? later.other : later.first;
        return new ColumnContent(
                rows + later.rows,
                added + later.added,
                marks + later.marks,
                phrases + later.phrases,
                sentences + later.sentences,
                lists + later.lists,
                flags + later.flags,
                verdicts + later.verdicts,
                splits + later.splits,
                images + later.images,
                weights + later.weights,
                first,
                varies() ? other : differing);
    }

    /** A mark or a weight that only some of the table's rows have tells those from the others. */
    ColumnContent among(long allRows) {
        boolean isMark = verdicts == rows || splits == rows || weights == rows;
        return isMark && !varies() && rows < allRows ? Records.with(this, "other", "none") : this;
    }

    boolean varies() {
        return !other.isEmpty();
    }

    /** Whether one of the counts covers at least half of the values. */
    boolean isUsual(long count) {
        return 2 * count >= rows;
    }

    /** Whether every value is one boolean. A list of them describes the items of another column. */
    boolean isFlag() {
        return flags == rows && !first.startsWith("[");
    }

    /** Returns a sample: one text, or two short values that show how the rows differ. */
    String sample() {
        return varies() && !isUsual(phrases) && !isUsual(lists) ? first + " and " + other : first;
    }
}
