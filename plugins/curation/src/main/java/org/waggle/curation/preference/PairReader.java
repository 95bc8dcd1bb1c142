package org.waggle.curation.preference;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.InvalidValueException;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.driver.dataset.format.NoPreference;
import org.waggle.driver.dataset.format.RowProblem;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.reader.RowLocation;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.unread.ColumnSurvey;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.ReservedValues;
import org.waggle.driver.dataset.validation.RowSplit;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Reads preference pairs into the schema {@link Rows#READ}, and validates them as training does.
 *
 * @param hasTemplate whether the rewards read conversations
 * @param isReserved whether a raw row is {@link Rows#RESERVED}
 */
record PairReader(
        RowTask settings,
        RowDecoder decoder,
        RequiredColumns required,
        boolean hasTemplate,
        SerializableStorage hadoop,
        Predicate<Row> isReserved)
        implements MapPartitionsFunction<Row, Row> {
    @Override
    public Iterator<Row> call(Iterator<Row> rows) {
        RowLocation location = new RowLocation(hadoop.open());
        Iterable<Row> all = () -> rows;
        return StreamSupport.stream(all.spliterator(), false)
                .peek(location::next)
                .filter(row -> !decoder.isBlank(row))
                .map(row -> read(row, location))
                .iterator();
    }

    private Row read(Row row, RowLocation location) {
        JsonNode columns = JsonNodeFactory.instance.objectNode();
        try {
            columns = decoder.decode(row);
            problem(columns, decoder.typed(row));
            return RowFactory.create(columns.toString(), decoder.typed(row).toString(), null, isReserved.test(row));
        } catch (BadRow e) {
            if (settings.invalid() == BadRowAction.REFUSE && !(e instanceof NoPreference)) {
                throw RunException.input(
                        "Invalid row: %s: %s (fix it, or pass the data as {path: …, invalid: drop})",
                        location.of(row), e.reason());
            }
            return RowFactory.create(columns.toString(), "{}", e.reason(), false);
        }
    }

    /** Returns the problem of a row that {@link #call} found valid. */
    Problem problem(Row valid) {
        try {
            return problem(Rows.parse(valid.getAs(Rows.COLUMNS)), Rows.parse(valid.getAs(Rows.TYPED)));
        } catch (BadRow e) {
            throw new IllegalStateException("A validated row is invalid", e);
        }
    }

    private Problem problem(JsonNode columns, ObjectNode typed) throws BadRow {
        Problem problem = new RowProblem(settings, hasTemplate, false).of(columns);
        for (String role : List.of(RowTask.CHOSEN, RowTask.REJECTED)) {
            if (!problem.extra().containsKey(role)) {
                throw new BadRow("column '%s' is empty", settings.columns().getOrDefault(role, role));
            }
        }
        try {
            settings.preference(problem, new Seed(0));
        } catch (InvalidValueException e) {
            throw new BadRow("%s", String.valueOf(e.getMessage()));
        }
        return new ReservedValues(settings, required).added(columns, typed, problem, hasTemplate);
    }

    /** Returns whether a column marks a row that {@link #call} has read as a validation or test row. */
    boolean isMarked(Row read) {
        // Spark passes the rows of call on to a filter as they are, without a schema.
        JsonNode columns = Rows.parse(read.getString(Rows.READ.fieldIndex(Rows.COLUMNS)));
        return new RowSplit(0, RowSplit.Marks.COUNTED).marked(columns, settings).isPresent();
    }

    /** Surveys the unread columns of rows that {@link #call} found valid. */
    ColumnSurvey survey(Iterator<Row> valid) {
        ColumnSurvey survey = new ColumnSurvey(settings.columns().values());
        valid.forEachRemaining(row -> {
            try {
                survey.add(Rows.parse(row.getAs(Rows.COLUMNS)), MissingNode.getInstance(), problem(row));
            } catch (BadRow e) {
                // A column that is not read must not make its row invalid.
            }
        });
        return survey;
    }

    Preference preference(Problem pair) {
        return settings.preference(pair, new Seed(0));
    }

    PairText text(Problem pair) {
        return PairText.of(pair, preference(pair));
    }
}
