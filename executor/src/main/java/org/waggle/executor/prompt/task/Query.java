package org.waggle.executor.prompt.task;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.TrainingSignal;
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
        Truncation truncate,

        @Default("true")
        @Doc("If the phase trains a language model on sampled completions, leaves out those that were cut off, unless"
                + " the SQL tests stop_reason, and refuses the last turns of episodes.")
        boolean wholeOnly)
        implements RowTask {
    private static final Pattern NOT_IMITATED =
            Pattern.compile("(?i)\\bAS\\s+(completion|chosen)\\b|\\bcompletion\\s+AS\\s+rejected\\b");
    private static final Pattern SAMPLED =
            Pattern.compile("(?i)\\b(completion|chosen)\\b|(select|distinct|[,.])\\s*\\*|\\btable\\s+rollout");

    public Query {
        Check.that(!sql.isBlank(), "sql", "''", "must be a SQL query");
        ColumnRoles.check(columns, extract, maxTokens);
        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
        extract = Collections.unmodifiableMap(new TreeMap<>(extract));
    }

    /**
     * Returns whether a phase would learn to write the sampled completions, which must then be whole. A reward model
     * should see bad ones too, and a query may use only the prompts, as in {@code answer AS completion}.
     */
    public boolean imitatesIn(PhaseRecipe phase) {
        return wholeOnly
                && imitates(phase)
                && (columns.containsKey(COMPLETION) || columns.containsKey(CHOSEN))
                && SAMPLED.matcher(NOT_IMITATED.matcher(sql).replaceAll("")).find();
    }

    /** Returns whether a phase teaches a language model to write the completions of its rows. */
    public static boolean imitates(PhaseRecipe phase) {
        return !phase.signals().contains(TrainingSignal.REWARDS)
                && phase.objective().trainsWriter();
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
                preprocessing(),
                "",
                "",
                "");
    }

    /** Returns a copy that reads the result's {@code chat} column as the conversation around the prompt. */
    public Query withChat() {
        Map<String, String> roles = new TreeMap<>(columns);
        roles.put(CHAT, CHAT);
        return new Query(sql, roles, extract, maxTokens, tooLong, invalid, truncate, wholeOnly);
    }

    /**
     * Wraps {@code sql} in a WITH clause that defines {@code rollouts} as the given query, and derives
     * {@code rollout_pairs} and {@code turns} from it.
     */
    public static String over(String rollouts, String sql) {
        // Spark analyzes even a table that is not read.
        String named = sql.toLowerCase(Locale.ROOT);
        String turns = named.contains("turns") ? ", turns AS (" + RolloutTurns.SQL + ")" : "";
        String pairs =
                named.contains("rollout_pairs") ? ", rollout_pairs AS (" + RolloutPairs.sql(rollouts, sql) + ")" : "";
        return "WITH rollouts AS (%s)%s%s SELECT * FROM (%s\n)"
                .formatted(rollouts, pairs, turns, sql.replaceFirst(";\\s*$", ""));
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
