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
                + " the SQL names stop_reason, and refuses the last turns of episodes.")
        boolean wholeOnly)
        implements RowTask {
    /** A comment in the SQL of the equivalent table task, which keeps completions that were cut off. */
    public static final String KEEPS_CUT = "/* keeps cut completions */";

    /** As {@link #KEEPS_CUT}, for the last turns of episodes. */
    public static final String KEEPS_LAST_TURNS = "/* keeps last turns */";

    private static final Pattern NOT_IMITATED =
            Pattern.compile("(?i)\\bAS\\s+(completion|chosen)\\b|\\bcompletion\\s+AS\\s+rejected\\b");
    private static final Pattern SAMPLED =
            Pattern.compile("(?i)\\b(completion|chosen)\\b|(select|distinct|[,.])\\s*\\*|\\btable\\s+rollout");
    private static final String IS_WHOLE = "stop_reason <> 'length'";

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
     * Returns the equivalent table task of a phase. Training ends each completion with an end-of-turn token, so one
     * that was cut off would teach the policy to stop mid-sentence. It may still be the rejected one of a pair.
     *
     * @param rollouts a SQL query that selects the rollouts
     */
    public Table over(String rollouts, PhaseRecipe phase) {
        boolean dropsCut = imitatesIn(phase) && !sql.toLowerCase(Locale.ROOT).contains("stop_reason");
        return new Table(
                "",
                (dropsCut ? "" : KEEPS_CUT) + (wholeOnly ? "" : KEEPS_LAST_TURNS) + over(rollouts, sql, dropsCut),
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
        return over(rollouts, sql, false);
    }

    private static String over(String rollouts, String sql, boolean dropsCut) {
        // Spark analyzes even a table that is not read.
        String turns = sql.toLowerCase(Locale.ROOT).contains("turns") ? ", turns AS (" + RolloutTurns.SQL + ")" : "";
        // The pairs come from all rollouts, so that their ranks stay the same.
        String tables = dropsCut
                ? "rollouts AS (SELECT * FROM (%1$s) WHERE %3$s), rollout_pairs AS (SELECT * FROM (%4$s) WHERE chosen_%3$s)"
                : "rollouts AS (%1$s), rollout_pairs AS (%2$s)";
        String pairs = RolloutPairs.sqlFor(sql);
        String allPairs = pairs.replace("FROM rollouts", "FROM (%s)".formatted(rollouts));
        return "WITH %s%s SELECT * FROM (%s\n)"
                .formatted(
                        tables.formatted(rollouts, pairs, IS_WHOLE, allPairs), turns, sql.replaceFirst(";\\s*$", ""));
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
