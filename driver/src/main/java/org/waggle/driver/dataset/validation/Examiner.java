package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Iterator;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Row;
import org.apache.spark.util.SerializableConfiguration;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.RowProblem;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.source.RowDecoder;
import org.waggle.driver.dataset.source.RowPlace;
import org.waggle.driver.spark.Message;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.task.HeldOut;
import org.waggle.executor.task.RowTask;
import org.waggle.executor.task.Unfit;

/**
 * Looks at each row by itself: makes its problem, counts its tokens, and says whether it is held out.
 *
 * @param settings what is wanted
 * @param decoder takes the columns out of a row
 * @param model whose tokens are counted; its tokenizer has megabytes; null: no problem is too long
 * @param hadoop Hadoop's settings
 * @param needs what the recipe can't do without
 * @param heldOut whether these files are the held-out ones
 * @param buckets number of files to come
 */
public record Examiner(
        RowTask settings,
        RowDecoder decoder,
        @Nullable Broadcast<Message<ModelSpec>> model,
        SerializableConfiguration hadoop,
        Needs needs,
        boolean heldOut,
        int buckets)
        implements MapPartitionsFunction<Row, Row> {
    @Override
    public Iterator<Row> call(Iterator<Row> rows) {
        RowPlace place = new RowPlace(new Storage(hadoop.value()));
        BadRows bad = new BadRows(place);
        Iterable<Row> all = () -> rows;
        return StreamSupport.stream(all.spliterator(), false)
                .peek(place::next)
                .filter(Predicate.not(decoder::isBlank))
                .map(row -> examined(row, place, bad))
                .iterator();
    }

    private Row examined(Row row, RowPlace place, BadRows bad) {
        try {
            return fitting(row, place);
        } catch (BadRow e) {
            if (settings.invalid() == Unfit.REFUSE) {
                throw RunException.input(
                        "Invalid row: %s: %s (mend it, or set task.invalid=drop)", place.of(row), e.reason());
            }
            return bad.dropped(row, e.reason());
        }
    }

    private Row fitting(Row row, RowPlace place) throws BadRow {
        JsonNode decoded = decoder.decode(row);
        Problem problem = new RowProblem(settings).of(decoded);
        boolean isHeldOut = isHeldOut(problem);
        SortedSet<String> absent = new RowNeeds(settings, needs).check(decoded, problem, isHeldOut);
        int tokens = model == null ? 0 : new ProblemLength(model.value().value(), settings).of(problem);
        if (tokens <= settings.maxTokens()) {
            return Examined.problem(problem, absent, isHeldOut, buckets);
        }
        if (settings.tooLong() == Unfit.REFUSE) {
            throw RunException.input(
                    "Invalid row: %s: %d tokens (must be at most max-tokens %d; or set task.too-long=drop)",
                    place.of(row), tokens, settings.maxTokens());
        }
        return Examined.tooLong();
    }

    private boolean isHeldOut(Problem problem) {
        return heldOut
                || (settings.heldOut() instanceof HeldOut.Share part
                        && Examined.question(problem).share() < part.share());
    }
}
