package org.waggle.driver.run.resolve;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.driver.dataset.format.RowProblem;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.source.DataOrigins;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.prompt.task.RowTask;

/** Searches the rows of a phase before they have a snapshot. It skips invalid rows, which the snapshot reports. */
record ProblemSearch(RunResolutionContext context, RowTask task, PhaseRecipe phase) {
    /** A test that runs on the executors. */
    interface Test extends Predicate<Problem>, Serializable {}

    /** Reads up to the first problem that passes a test; empty if none does, or the data cannot be read. */
    Optional<Problem> first(Test test) {
        try {
            return context.scanning(
                    task.path(), spark -> ReadFailure.translating(task.path(), () -> first(test, spark)));
        } catch (RunException e) {
            // Data may arrive later, as in a series; otherwise reading them reports this.
            if (e.kind() == FailureKind.INPUT) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<Problem> first(Test test, SparkSession spark) {
        RowTask rows = task;
        Source source = Source.open(
                spark, rows, new DataOrigins(spark, context.storage()).all(rows), Source.Selection.WITH_ROLE);
        RowDecoder decoder = source.decoder();
        boolean isSupervised = phase.signals().contains(TrainingSignal.DEMONSTRATIONS);
        return Transfers.first(source.rows()
                .javaRDD()
                .flatMap(row ->
                        decoder
                                .tryDecode(row)
                                .flatMap(json -> passing(test, new RowProblem(rows, true, isSupervised), json))
                                .stream()
                                .iterator()));
    }

    private static Optional<Problem> passing(Test test, RowProblem reader, JsonNode row) {
        try {
            return Optional.of(reader.of(row)).filter(test);
        } catch (BadRow | RunException e) {
            return Optional.empty();
        }
    }
}
