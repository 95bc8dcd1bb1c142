package org.waggle.executor.prompt.task;

import java.util.regex.Pattern;

/**
 * The table {@code rollout_pairs}: every pair of distinct completions in a group, with statistics over a reward model's
 * heads. Let Δ_h be the score margin of {@code chosen} under head h (of H ≥ 2), and p_h = σ(Δ_h):
 *
 * <pre>
 * agreement    = fraction of the heads with {@code Δ_h > 0}
 * bald         = H(mean of p_h) - mean of H(p_h), from 0 to ln 2, with the entropy H(p) = -p ln p - (1 - p) ln(1 - p)
 * disagreement = mean of |Δ_h - Δ_k| over all h ≠ k
 * </pre>
 *
 * <p>{@code bald} is the expected information gain about the reward model from labelling the pair (Bayesian Active
 * Learning by Disagreement, arXiv:1112.5745). All three are NULL if no multi-head reward model scored the group; if
 * several did, the first by name is used. Duplicate texts in a group count once, and completions without a reward are
 * skipped.
 */
public final class RolloutPairs {
    /** The alias of the rollouts that are paired. Leaving one of them out would change the ranks of the others. */
    public static final String SOURCE = "waggle_paired";

    /** A comparison of the margin that holds for 0, or soft labels that may follow from it. */
    private static final Pattern ASKS_FOR_TIES = Pattern.compile("(?is)\\bmargin`?\\s*[<>=]?=\\s*0(\\.0*)?(?![.\\d])"
            + "|\\A(?=.*\\bmargin\\b)(?=.*\\bchosen_probability\\b)");

    private static final String SQL = """
            WITH replies AS (
              SELECT run, step, phase, group_id, sample, problem_id, prompt, chat, answer, completion, stop_reason,
                reward, extra['label'] AS label,
                get(filter(
                    transform(map_values(map_filter(extra, (name, words) -> startswith(name, 'judge/'))),
                        words -> from_json(words, 'array<double>')),
                    heads -> array_size(heads) > 1), 0) AS heads,
                row_number() OVER (PARTITION BY run, group_id, completion ORDER BY sample) AS copy
              FROM (%s) AS %s WHERE NOT isnan(reward)),
            ranked AS (
              SELECT *, count(*) OVER (PARTITION BY run, group_id) AS size,
                row_number() OVER (PARTITION BY run, group_id ORDER BY label, reward DESC, sample) AS rank
              FROM replies WHERE copy = 1),
            compared AS (
              SELECT a.run, a.step, a.phase, a.group_id, a.prompt, a.answer, a.completion AS chosen,
                b.completion AS rejected, a.label IS NOT NULL AS labelled, a.reward - b.reward AS margin,
                greatest(least(a.rank, a.size + 1 - a.rank), least(b.rank, b.size + 1 - b.rank)) AS depth,
                zip_with(a.heads, b.heads, (x, y) -> x - y) AS margins,
                a.problem_id, a.chat, a.stop_reason AS chosen_stop_reason, b.stop_reason AS rejected_stop_reason
              FROM ranked a JOIN ranked b ON a.run = b.run AND a.group_id = b.group_id AND a.rank < b.rank),
            likely AS (
              SELECT *, transform(margins, x -> greatest(1e-6D, least(1 - 1e-6D, 1 / (1 + exp(-x))))) AS likely
              FROM compared),
            entropies AS (
              SELECT *, transform(concat(likely, array(aggregate(likely, 0D, (sum, p) -> sum + p) / array_size(likely))),
                  p -> -p * ln(p) - (1 - p) * ln(1 - p)) AS entropies
              FROM likely)
            SELECT run, step, phase, group_id, prompt, answer, chosen, rejected, labelled, margin, depth,
              array_size(filter(margins, x -> x > 0)) / array_size(margins) AS agreement,
              abs(element_at(entropies, -1) - aggregate(slice(entropies, 1, array_size(margins)), 0D, (sum, h) -> sum + h)
                  / array_size(margins)) AS bald,
              aggregate(margins, 0D, (sum, x) -> sum + aggregate(margins, 0D, (of, y) -> of + abs(x - y)))
                  / (array_size(margins) * (array_size(margins) - 1)) AS disagreement,
              problem_id, chat, chosen_stop_reason, rejected_stop_reason
            FROM entropies
            """;

    private RolloutPairs() {}

    /**
     * Returns the query that derives the table from rollouts. Equal rewards state no preference, so pairs with neither
     * a label nor a margin are left out, unless the reader asks for them.
     *
     * @param rollouts the SQL that selects them
     * @param reader the SQL that reads the table
     */
    public static String sql(String rollouts, String reader) {
        return SQL.formatted(rollouts, SOURCE)
                + (ASKS_FOR_TIES.matcher(reader).find() ? "" : "WHERE labelled OR margin <> 0\n");
    }
}
