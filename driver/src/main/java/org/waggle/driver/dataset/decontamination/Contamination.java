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
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.executor.prompt.task.Decontamination;

/**
 * Finds training problems that leak held-out questions (TÜLU 3, arXiv:2411.15124). A question's token is covered if it
 * is in an n-gram that the problem also contains. The problem is contaminated if the covered fraction exceeds a
 * threshold.
 *
 * <p>N-grams are joined by hash. One that occurs in more than {@value #MAX_QUESTIONS} held-out questions is boilerplate
 * and is ignored, as are tokens that are in no other n-gram. Cost therefore grows with the number of texts rather than
 * of pairs, and problems that only share a template are kept.
 *
 * @param settings the n-gram size and the threshold
 */
public record Contamination(Decontamination.NGrams settings) {
    private static final int MAX_QUESTIONS = 10;
    private static final String QUESTIONS = "questions";
    private static final String COVERED = "covered";
    private static final String LENGTH = "length";
    private static final String LEAKED = "leaked";

    /**
     * Returns the rows, with problems that leak held-out questions marked as contaminated.
     *
     * @param rows rows in the schema of {@link ValidatedRows}
     * @param heldOut the held-out questions, in the same schema
     */
    public Dataset<Row> marked(Dataset<Row> rows, Dataset<Row> heldOut) {
        Dataset<Row> named =
                rows.withColumn(RowGrams.PROBLEM, xxhash64(col(ValidatedRows.QUESTION), col(ValidatedRows.CONTENT)));
        Dataset<Row> leaked = leaked(named, distinctiveGrams(heldOut)).withColumn(LEAKED, lit(true));
        Column isLeaked = col(ValidatedRows.STATUS)
                .isin(RowStatus.TRAIN.name(), RowStatus.NEGATIVE.name())
                .and(col(LEAKED));
        return named.join(leaked, new String[] {RowGrams.PROBLEM}, "left")
                .withColumn(
                        ValidatedRows.STATUS,
                        when(isLeaked, lit(RowStatus.CONTAMINATED.name())).otherwise(col(ValidatedRows.STATUS)))
                .drop(RowGrams.PROBLEM, LEAKED);
    }

    /** Returns the questions' n-grams, excluding boilerplate. */
    private Dataset<Row> distinctiveGrams(Dataset<Row> heldOut) {
        Dataset<Row> all = heldOut.flatMap(new RowGrams.OfQuestion(grams()), Encoders.row(RowGrams.OfQuestion.SCHEMA))
                .distinct();
        Dataset<Row> common = all.groupBy(RowGrams.GRAM)
                .agg(count_distinct(col(RowGrams.QUESTION_HASH)).as(QUESTIONS))
                .where(col(QUESTIONS).gt(MAX_QUESTIONS));
        return all.join(common, new String[] {RowGrams.GRAM}, "left_anti");
    }

    /**
     * Returns the ids of the training problems whose n-grams cover more than the threshold fraction of a held-out
     * question's tokens.
     */
    private Dataset<Row> leaked(Dataset<Row> rows, Dataset<Row> telling) {
        Dataset<Row> lengths = telling.groupBy(RowGrams.QUESTION_HASH).agg(tokens().as(LENGTH));
        return rows.where(col(ValidatedRows.STATUS).isin(RowStatus.TRAIN.name(), RowStatus.NEGATIVE.name()))
                .flatMap(new RowGrams.OfProblem(grams()), Encoders.row(RowGrams.OfProblem.SCHEMA))
                .join(telling, RowGrams.GRAM)
                .groupBy(RowGrams.PROBLEM, RowGrams.QUESTION_HASH)
                .agg(tokens().as(COVERED))
                .join(lengths, RowGrams.QUESTION_HASH)
                .where(col(COVERED).divide(col(LENGTH)).gt(settings.share()))
                .select(RowGrams.PROBLEM)
                .distinct();
    }

    /** Returns an aggregate that counts the distinct token positions covered by a group's n-grams. */
    private Column tokens() {
        Column lying =
                transform(collect_set(col(RowGrams.POSITION)), first -> sequence(first, first.plus(settings.n() - 1)));
        return size(array_distinct(flatten(lying)));
    }

    private NGrams grams() {
        return new NGrams(settings.n());
    }
}
