package org.waggle.driver.dataset.decontamination;

import static org.apache.spark.sql.functions.array_distinct;
import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.collect_set;
import static org.apache.spark.sql.functions.count_distinct;
import static org.apache.spark.sql.functions.flatten;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.sequence;
import static org.apache.spark.sql.functions.size;
import static org.apache.spark.sql.functions.transform;
import static org.apache.spark.sql.functions.when;
import static org.apache.spark.sql.functions.xxhash64;

import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.validation.Examined;
import org.waggle.driver.dataset.validation.Fate;
import org.waggle.executor.task.Decontamination;

/**
 * Finds training problems that give held-out questions away (TÜLU 3, arXiv:2411.15124). Those tokens of a question are
 * covered that lie in an n-gram which the problem has, too; their share decides.
 *
 * <p>N-grams meet by their hashes. One that stands in more than {@value #MOST_QUESTIONS} held-out questions belongs to
 * the way they are asked: it isn't counted, nor are tokens that lie in no other. So work grows with the texts, not with
 * pairs of them, and problems that are merely asked alike stay.
 *
 * @param settings which share is too much
 */
public record Contamination(Decontamination.NGrams settings) {
    private static final int MOST_QUESTIONS = 10;
    private static final String QUESTIONS = "questions";
    private static final String COVERED = "covered";
    private static final String LENGTH = "length";
    private static final String LEAKED = "leaked";

    /**
     * The rows, with another fate for problems that give questions away.
     *
     * @param rows as {@link Examined} has them
     * @param heldOut the questions, as such rows
     */
    public Dataset<Row> marked(Dataset<Row> rows, Dataset<Row> heldOut) {
        Dataset<Row> named = rows.withColumn(RowGrams.PROBLEM, xxhash64(col(Examined.QUESTION), col(Examined.CONTENT)));
        Dataset<Row> leaked = leaked(named, telling(heldOut)).withColumn(LEAKED, lit(true));
        Column isLeaked =
                col(Examined.FATE).isin(Fate.TRAIN.name(), Fate.NEGATIVE.name()).and(col(LEAKED));
        return named.join(leaked, new String[] {RowGrams.PROBLEM}, "left")
                .withColumn(
                        Examined.FATE,
                        when(isLeaked, lit(Fate.CONTAMINATED.name())).otherwise(col(Examined.FATE)))
                .drop(RowGrams.PROBLEM, LEAKED);
    }

    /** The n-grams of questions that tell one from the others. */
    private Dataset<Row> telling(Dataset<Row> heldOut) {
        Dataset<Row> all = heldOut.flatMap(new RowGrams.OfQuestion(grams()), Encoders.row(RowGrams.OfQuestion.SCHEMA))
                .distinct();
        Dataset<Row> common = all.groupBy(RowGrams.GRAM)
                .agg(count_distinct(col(RowGrams.ASKED)).as(QUESTIONS))
                .where(col(QUESTIONS).gt(MOST_QUESTIONS));
        return all.join(common, new String[] {RowGrams.GRAM}, "left_anti");
    }

    /** Which problems cover too much of a question. */
    private Dataset<Row> leaked(Dataset<Row> rows, Dataset<Row> telling) {
        Dataset<Row> lengths = telling.groupBy(RowGrams.ASKED).agg(tokens().as(LENGTH));
        return rows.where(col(Examined.FATE).isin(Fate.TRAIN.name(), Fate.NEGATIVE.name()))
                .flatMap(new RowGrams.OfProblem(grams()), Encoders.row(RowGrams.OfProblem.SCHEMA))
                .join(telling, RowGrams.GRAM)
                .groupBy(RowGrams.PROBLEM, RowGrams.ASKED)
                .agg(tokens().as(COVERED))
                .join(lengths, RowGrams.ASKED)
                .where(col(COVERED).divide(col(LENGTH)).gt(settings.share()))
                .select(RowGrams.PROBLEM)
                .distinct();
    }

    /** How many tokens lie in the n-grams of a group. */
    private Column tokens() {
        Column lying =
                transform(collect_set(col(RowGrams.PLACE)), first -> sequence(first, first.plus(settings.n() - 1)));
        return size(array_distinct(flatten(lying)));
    }

    private NGrams grams() {
        return new NGrams(settings.n());
    }
}
