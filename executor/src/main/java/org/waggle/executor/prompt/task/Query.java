package org.waggle.executor.prompt.task;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.executor.text.tokenizer.Truncation;

@Doc("Training data queried from the rollouts table of earlier phases. The query runs once, at the start of"
        + " the phase.")
public record Query(
        @Doc("Spark SQL query, such as SELECT prompt, chat, completion FROM rollouts WHERE reward = 1.")
        String sql,

        Map<String, String> columns,
        Map<String, String> extract,
        int maxTokens,
        BadRowAction tooLong,
        BadRowAction invalid,
        Truncation truncate)
        implements RowTask {
    public Query {
        Check.that(!sql.isBlank(), "sql", "''", "must be a SQL query");
        RowTask.check(columns, extract, maxTokens);
        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
        extract = Collections.unmodifiableMap(new TreeMap<>(extract));
    }

    /**
     * Returns the equivalent table task.
     *
     * @param rollouts a SQL query that selects the rollouts
     */
    public Table over(String rollouts) {
        return new Table(
                "",
                over(rollouts, sql),
                columns,
                extract,
                new HeldOut.Share(0),
                maxTokens,
                tooLong,
                invalid,
                decontaminate(),
                truncate,
                preprocessing());
    }

    /** Returns a copy that reads the result's {@code chat} column as the conversation around the prompt. */
    public Query withChat() {
        Map<String, String> roles = new TreeMap<>(columns);
        roles.put(CHAT, CHAT);
        return new Query(sql, roles, extract, maxTokens, tooLong, invalid, truncate);
    }

    /**
     * Wraps {@code sql} in a WITH clause that defines {@code rollouts} as the given query, and derives
     * {@code rollout_pairs} and {@code turns} from it.
     */
    public static String over(String rollouts, String sql) {
        // Spark analyzes even a table that is not read.
        String turns = sql.toLowerCase(Locale.ROOT).contains("turns") ? ", turns AS (" + RolloutTurns.SQL + ")" : "";
        return "WITH rollouts AS (%s), rollout_pairs AS (%s)%s SELECT * FROM (%s\n)"
                .formatted(rollouts, RolloutPairs.SQL, turns, sql.replaceFirst(";\\s*$", ""));
    }

    @Override
    public HeldOut heldOut() {
        return new HeldOut.Share(0);
    }

    @Override
    public String path() {
        return Table.shown("");
    }
}
