package org.waggle.driver.dataset.decontamination;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.executor.prompt.task.RowTask;

/** The n-grams of {@link ValidatedRows} rows. */
final class RowGrams {
    /** Hash of an n-gram. */
    static final String GRAM = "gram";

    /** Position of the n-gram's first token in its question. */
    static final String POSITION = "place";

    /** Fingerprint of the question that contains the n-gram. */
    static final String QUESTION_HASH = "asked";

    /** Hash of the problem that contains the n-gram. */
    static final String PROBLEM = "problem";

    private RowGrams() {}

    /** Emits the n-grams of a row's question, which in a conversation is the last user message. */
    record OfQuestion(NGrams grams) implements FlatMapFunction<Row, Row> {
        static final StructType SCHEMA = new StructType()
                .add(QUESTION_HASH, DataTypes.BinaryType)
                .add(GRAM, DataTypes.LongType)
                .add(POSITION, DataTypes.IntegerType);

        @Override
        public Iterator<Row> call(Row row) {
            List<Long> found = grams.ofQuestion(ValidatedRows.problem(row).prompt());
            return IntStream.range(0, found.size())
                    .mapToObj(index -> RowFactory.create(row.getAs(ValidatedRows.QUESTION), found.get(index), index))
                    .iterator();
        }
    }

    /** Emits the n-grams of all training text: the question, earlier messages, the answer and the completions. */
    record OfProblem(NGrams grams) implements FlatMapFunction<Row, Row> {
        static final StructType SCHEMA =
                new StructType().add(PROBLEM, DataTypes.LongType).add(GRAM, DataTypes.LongType);

        private static final List<String> COMPLETION_COLUMNS =
                List.of(RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED);

        @Override
        public Iterator<Row> call(Row row) {
            Problem problem = ValidatedRows.problem(row);
            Stream<String> others = Stream.of(
                            RowMessages.contents(problem.chat()).stream(),
                            Stream.of(problem.answer()),
                            COMPLETION_COLUMNS.stream()
                                    .map(problem.extra()::get)
                                    .filter(Objects::nonNull))
                    .flatMap(texts -> texts);
            long name = row.getAs(PROBLEM);
            return Stream.concat(
                            grams.ofQuestion(problem.prompt()).stream(),
                            others.flatMap(text -> grams.of(text).stream()))
                    .map(gram -> RowFactory.create(name, gram))
                    .iterator();
        }
    }
}
