package org.waggle.driver.series;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.checkpoint.SeriesFolder.Promoted;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;

/**
 * The result of one invocation of a series. Writing it to a run's folder marks that run as finished.
 *
 * @param run the run's number; if there was nothing to do, that of the last run, or 0
 * @param step step of the evaluated checkpoint; 0 if there was nothing to do
 * @param metric the EVALUATOR/METRIC that decides promotion
 * @param score the metric's value for that checkpoint
 * @param baseline its value on the same problems for the promoted model, or for the recipe's model if none was promoted
 * @param text a one-sentence summary for the user
 */
public record SeriesResult(
        SeriesStatus verdict, int run, int step, String metric, double score, double baseline, String text) {
    private static final ObjectMapper JSON = new ObjectMapper()
            .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    /** Returns the outcome of an invocation that trained nothing. */
    static SeriesResult nothing(int lastRun, String metric, String why) {
        return new SeriesResult(SeriesStatus.NOTHING_TO_DO, lastRun, 0, metric, 0, 0, "nothing to do: " + why);
    }

    /** Returns the record that marks this run's checkpoint of the named model as the series' promoted model. */
    Promoted promoted(String model) {
        return new Promoted(
                run, step, "%s/checkpoints/step-%06d/%s".formatted(SeriesFolder.name(run), step, model), metric, score);
    }

    void write(Storage storage, Path file) {
        try {
            storage.replace(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot write an outcome as JSON", e);
        }
    }

    static Optional<SeriesResult> read(Storage storage, Path file) {
        if (!storage.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(JSON.readValue(storage.read(file), SeriesResult.class));
        } catch (IOException e) {
            throw RunException.input(
                    "Cannot read %s: it is corrupt (remove it: the next scheduled run evaluates that run again)",
                    Storage.shown(file));
        }
    }
}
