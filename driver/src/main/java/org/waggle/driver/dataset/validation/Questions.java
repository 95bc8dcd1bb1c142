package org.waggle.driver.dataset.validation;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.collect_set;
import static org.apache.spark.sql.functions.countDistinct;
import static org.apache.spark.sql.functions.explode;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.max;
import static org.apache.spark.sql.functions.not;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.storage.StorageLevel;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.format.RowMessages;

/**
 * Tells whether rows ask the same, in any dataset: as text or a message, under any system message, and alone or as the
 * opening of a longer conversation. Two conversations that merely open alike ask different questions.
 */
public final class Questions {
    /** So many questions are no stock requests. */
    public static final int MANY = 256;

    /** Each opening costs a pass over its conversation. */
    private static final int OPENINGS = 4;

    private static final String ROW = "row";
    private static final String KEY = "key";
    private static final String KIND = "kind";
    private static final String VARIANT = "variant";
    private static final String LIMIT = "limit";
    private static final String IS_OWN = "is_own";

    private static final StructType SCHEMA =
            StructType.fromDDL("`row` double, `key` double, kind string, variant double, `limit` int");

    /** What a key stands for. With more variants in a dataset than its limit, it is no question. */
    private enum Kind {
        /** The question in its frame, or the row's id. */
        WHOLE(Integer.MAX_VALUE),
        /** Under many frames, it is a stock request, such as "Solve it". */
        QUESTION(16),
        /** Before several continuations, it is a greeting. */
        OPENING(2);

        private final int limit;

        Kind(int limit) {
            this.limit = limit;
        }
    }

    private Questions() {}

    /** Returns the fingerprint of a problem without its {@link RowMessages#frame}. */
    public static Fingerprint of(Problem problem) {
        return ValidatedRows.question(RowMessages.unframed(problem));
    }

    /** The rows of an environment, images to generate and token ids are told apart by more than their prompt. */
    public static boolean identify(Problem problem, Fingerprint row) {
        return ValidatedRows.question(problem).share() == row.share();
    }

    /** Returns the problem if its prompt {@link #identify identifies} it, and else one that only equal rows ask. */
    public static Problem standIn(Problem problem, Fingerprint row) {
        String name = Double.toString(row.share());
        return identify(problem, row) ? problem : new Problem(name, name, "", Map.of());
    }

    /** Returns whether a dataset's problems are in its frames, before a few stock requests. */
    public static boolean differByFrame(long questions, long frames) {
        return questions < MANY && frames > 2 * questions;
    }

    /** Returns all that some rows ask, for {@link #shared}. */
    public static <T> Dataset<Row> askedBy(Dataset<T> rows, FlatMapFunction<T, Problem> problems) {
        FlatMapFunction<T, Row> keys = row -> {
            List<Row> all = new ArrayList<>();
            problems.call(row).forEachRemaining(problem -> askedBy(problem, all));
            return all.iterator();
        };
        return rows.flatMap(keys, Encoders.row(SCHEMA));
    }

    private static void askedBy(Problem problem, List<Row> keys) {
        double row = QuestionSet.key(problem);
        String frame = RowMessages.frame(problem);
        String prompt =
                problem.chat().isEmpty() ? problem.prompt() : problem.chat().json();
        // If an environment's problems share a prompt, that prompt does not show which of them a row is.
        boolean isPlain = problem.id().equals(Fingerprint.question(prompt).name());
        Key key = (kind, text, variant) -> keys.add(RowFactory.create(
                row, text.share(), kind.name(), isPlain ? variant.share() : row, isPlain ? kind.limit : 1));
        List<Fingerprint> turns = Stream.concat(
                        IntStream.range(0, OPENINGS)
                                .mapToObj(replies -> RowMessages.opening(problem, replies))
                                .takeWhile(Optional::isPresent)
                                .flatMap(Optional::stream),
                        Stream.of(problem))
                .map(Questions::of)
                .toList();
        Fingerprint question = turns.get(turns.size() - 1);
        // A stored prompt may have been extended or truncated, but its id is that of the row as it was read.
        key.add(Kind.WHOLE, Fingerprint.of(problem.id()), question);
        key.add(Kind.WHOLE, Fingerprint.of(question.name() + frame), question);
        key.add(Kind.QUESTION, question, Fingerprint.of(frame));
        for (int next = 1; next < turns.size(); next++) {
            key.add(Kind.OPENING, turns.get(next - 1), turns.get(next));
        }
    }

    private interface Key {
        void add(Kind kind, Fingerprint text, Fingerprint variant);
    }

    /** Returns those of the {@code own} rows that ask what one of the {@code others} asks. */
    public static QuestionSet shared(Dataset<Row> own, Dataset<Row> others) {
        return withShared(own, others, Questions::collected);
    }

    /** As {@link #shared}, but collects nothing unless one of those rows is among the {@code tested} ones. */
    public static Optional<QuestionSet> sharedIfAny(Dataset<Row> tested, Dataset<Row> own, Dataset<Row> others) {
        return withShared(
                own,
                others,
                rows -> Optional.of(rows)
                        .filter(all -> !all.intersect(tested.select(ROW)).isEmpty())
                        .map(Questions::collected));
    }

    /** Returns whether all {@code own} rows are {@link #shared}, without collecting them. */
    public static boolean areAllShared(Dataset<Row> own, Dataset<Row> others) {
        return withShared(own, others, rows -> own.select(ROW).except(rows).isEmpty());
    }

    private static QuestionSet collected(Dataset<Row> rows) {
        return QuestionSet.of(
                JavaSparkContext.fromSparkContext(rows.sparkSession().sparkContext()), rows.as(Encoders.DOUBLE()));
    }

    private static <R> R withShared(Dataset<Row> own, Dataset<Row> others, Function<Dataset<Row>, R> query) {
        Dataset<Row> all = own.withColumn(IS_OWN, lit(true))
                .union(others.withColumn(IS_OWN, lit(false)))
                .persist(StorageLevel.DISK_ONLY());
        try {
            Row counts = all.where(is(Kind.QUESTION))
                    .agg(countDistinct(KEY), countDistinct(VARIANT))
                    .first();
            Dataset<Row> keys = (differByFrame(counts.getLong(0), counts.getLong(1)) ? all.where(is(Kind.WHOLE)) : all)
                    .groupBy(IS_OWN, KEY, KIND)
                    .agg(
                            collect_set(ROW).as(ROW),
                            countDistinct(VARIANT).leq(max(LIMIT)).as("asks"))
                    .where(col("asks"));
            Dataset<Row> asked = keys.where(not(col(IS_OWN)))
                    .select(col(KEY).as("asked"), is(Kind.OPENING).as("opens"));
            Column isSame =
                    col(KEY).equalTo(col("asked")).and(not(is(Kind.OPENING).and(col("opens"))));
            return query.apply(keys.where(col(IS_OWN))
                    .join(asked, isSame, "left_semi")
                    .select(explode(col(ROW)))
                    .distinct());
        } finally {
            all.unpersist();
        }
    }

    private static Column is(Kind kind) {
        return col(KIND).equalTo(kind.name());
    }
}
