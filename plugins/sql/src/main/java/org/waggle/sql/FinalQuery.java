package org.waggle.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Reasoning;
import org.waggle.common.storage.Json;

/**
 * Extracts the SQL from a final answer. It finds one query, from the text alone: trying several against the reference
 * would reward hedging.
 */
final class FinalQuery {
    private static final Pattern ANSWER_TAG = Pattern.compile("(?i)<(/?)(?:solution|answer|final_answer)>");

    /** The start of a code block: a tag (group 1) or a fence (group 2) with its language (group 3). */
    private static final Pattern BLOCK = Pattern.compile("(?i)<(sql|query|code)>|(`{3,}+|~{3,}+)[ \\t]*+"
            + "(sql(?:ite3?)?\\b|(?!(?:select|with|from|values)\\b)[\\w+-]++(?=[ \\t\\r]*+\\n))?");

    private static final Pattern BLOCK_TAG = Pattern.compile("(?i)</?(?:sql|query|code)>");
    private static final Pattern SQL_TAG = Pattern.compile("(?i)<sql>");
    private static final Pattern JSON_KEY = Pattern.compile("(?i)(?:final_?)?(?:sql|query|sql_?query|answer)");

    /** A code block, and whether it is marked as SQL. */
    private record Block(String text, boolean isMarked) {}

    private FinalQuery() {}

    /**
     * Extracts the query from the last answer tag, else from the last code block, else from the prose. If no query is
     * found, returns the text itself, for the database to reject.
     *
     * @param reply a completion's {@link Reasoning#reply}
     */
    static String of(String reply) {
        String answer = reply.strip();
        return lastTagged(answer)
                .flatMap(FinalQuery::untagged)
                .or(() -> untagged(answer))
                .orElse(answer);
    }

    /** Returns the query in the first {@code <sql>} tag after any reasoning, unless the turn has an answer tag. */
    static Optional<String> exploratory(String turn) {
        String text = Reasoning.reply("", turn);
        Matcher start = SQL_TAG.matcher(text);
        if (Reasoning.isUnfinished(text) || ANSWER_TAG.matcher(text).find() || !start.find()) {
            return Optional.empty();
        }
        return Optional.of(of(text.substring(start.end(), end(text, start.end(), "</sql>"))));
    }

    /**
     * Returns the query in a ground truth: extracted if it is wrapped in answer markup or a JSON object, otherwise
     * unchanged.
     */
    static String ofReference(String answer) {
        String reply = Reasoning.reply("", answer);
        boolean isWrapped = !ProseQuery.isQuery(answer)
                && (!reply.equals(answer)
                        || Stream.of(BLOCK, ANSWER_TAG)
                                .anyMatch(mark -> mark.matcher(answer).find()));
        return inJson(answer.strip())
                .orElseGet(() -> isWrapped ? of(reply.isBlank() ? answer : reply) : answer.strip());
    }

    /** Returns the content of the last answer tag. The closing tag may be missing, because it was the stop string. */
    private static Optional<String> lastTagged(String text) {
        int start = -1;
        int end = -1;
        for (Matcher tag = ANSWER_TAG.matcher(text); tag.find(); ) {
            if (tag.group(1).isEmpty()) {
                start = tag.end();
                end = text.length();
            } else if (end == text.length()) {
                end = tag.start();
            }
        }
        return start < 0
                ? Optional.empty()
                : Optional.of(text.substring(start, end).strip());
    }

    private static Optional<String> untagged(String text) {
        List<Block> blocks = blocks(text);
        return blocks.stream()
                .map(Block::text)
                .filter(ProseQuery::isQuery)
                .reduce((first, second) -> ProseQuery.isFragment(second, first) ? first : second)
                .or(() -> last(blocks, block -> block.isMarked() && ProseQuery.isStatement(block.text())))
                .or(() -> inJson(text))
                .map(ProseQuery::statement)
                .or(() -> ProseQuery.find(text))
                .or(() -> last(blocks, block -> block.isMarked() || ProseQuery.isStatement(block.text())));
    }

    private static Optional<String> last(List<Block> blocks, Predicate<Block> isWanted) {
        return blocks.stream()
                .filter(isWanted)
                .reduce((first, second) -> second)
                .map(Block::text);
    }

    private static List<Block> blocks(String text) {
        List<Block> blocks = new ArrayList<>();
        Matcher start = BLOCK.matcher(text);
        for (int from = 0; from < text.length() && start.find(from); ) {
            String tag = start.group(1);
            String mark = tag == null ? start.group(2) : "</" + tag + ">";
            int end = end(text, start.end(), mark);
            String content = text.substring(start.end(), end).strip();
            // A tag may hold a fence, or be only mentioned.
            if (tag != null && !ProseQuery.isStatement(content)) {
                from = start.end();
                continue;
            }
            boolean isMarked = tag != null
                    || String.valueOf(start.group(3)).toLowerCase(Locale.ROOT).matches(".*sql.*|duckdb");
            blocks.add(new Block(inJson(content).orElse(content), isMarked));
            from = text.startsWith(mark, end) ? end + mark.length() : end;
        }
        return blocks;
    }

    /**
     * Returns the index where a code block ends: at its closing mark, at the start of the next block, or at the end of
     * the text. A backtick that closes a quoted name just before the fence stays in the block.
     */
    private static int end(String text, int from, String mark) {
        if (mark.startsWith("<")) {
            Matcher next = BLOCK_TAG.matcher(text);
            return next.find(from) ? next.start() : text.length();
        }
        int end = text.indexOf(mark, from);
        while (end >= 0 && text.startsWith(mark, end + 1)) {
            end++;
        }
        return end < 0 ? text.length() : end;
    }

    private static Optional<String> inJson(String text) {
        if (!text.startsWith("{")) {
            return Optional.empty();
        }
        return Json.tryParse(text).stream()
                .flatMap(object -> object.properties().stream())
                .filter(field -> JSON_KEY.matcher(field.getKey()).matches())
                .map(field -> field.getValue().asText().strip())
                .filter(ProseQuery::isQuery)
                .reduce((first, second) -> second);
    }
}
