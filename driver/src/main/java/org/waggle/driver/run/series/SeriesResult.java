package org.waggle.driver.run.series;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.checkpoint.SeriesFolder.Promoted;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.migration.StoredJson;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.incremental.Skipped;

/**
 * The result of one invocation of a series. Writing it to a run's folder marks that run as finished.
 *
 * @param run the run's number; if no run was begun, that of the last run, or 0
 * @param step step of the evaluated checkpoint; 0 if none was evaluated
 * @param metric the EVALUATOR/METRIC that decides promotion
 * @param score the metric's value for that checkpoint
 * @param baseline its value on the same problems for the promoted model, or for the recipe's model if none was promoted
 * @param text a one-sentence summary for the user
 * @param tie whether both models were evaluated and have the same score
 * @param skipped the data that were passed over in looking for new data
 * @param warnings those of the series and of its run
 */
public record SeriesResult(
        SeriesStatus verdict,
        int run,
        int step,
        String metric,
        double score,
        double baseline,
        String text,
        boolean tie,
        Skipped skipped,
        List<Warning> warnings) {
    private static final ObjectMapper JSON = new ObjectMapper()
            .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    public SeriesResult {
        warnings = List.copyOf(warnings);
    }

    /** Creates an outcome without skipped data and warnings. */
    SeriesResult(SeriesStatus verdict, int run, int step, String metric, double score, double baseline, String text) {
        this(
                verdict,
                run,
                step,
                metric,
                score,
                baseline,
                text,
                isTie(verdict, score, baseline),
                Skipped.NONE,
                List.of());
    }

    private static boolean isTie(SeriesStatus verdict, double score, double baseline) {
        return verdict == SeriesStatus.BETTER && score == baseline;
    }

    /** Returns the outcome of an invocation that trained nothing. Both scores are those of the model that stays. */
    static SeriesResult nothing(Optional<SeriesResult> last, String metric, String why) {
        double score = last.filter(run -> run.metric.equals(metric))
                .map(run -> run.verdict == SeriesStatus.BETTER ? run.score : run.baseline)
                .orElse(0.0);
        int run = last.map(SeriesResult::run).orElse(0);
        return new SeriesResult(SeriesStatus.NOTHING_TO_DO, run, 0, metric, score, score, "nothing to do: " + why);
    }

    /** Returns the outcome of an invocation that failed, which finishes no run. */
    static SeriesResult failed(int run, String metric, String why) {
        return new SeriesResult(SeriesStatus.FAILED, run, 0, metric, 0, 0, "failed: " + why);
    }

    /** Returns this outcome with what its invocation skipped and warned of. */
    SeriesResult with(Skipped passedOver, List<Warning> reported) {
        return new SeriesResult(verdict, run, step, metric, score, baseline, text, tie, passedOver, reported);
    }

    /** Returns the record that marks this run's checkpoint of the named model as the series' promoted model. */
    Promoted promoted(String model) {
        return new Promoted(
                run, step, "%s/checkpoints/step-%06d/%s".formatted(SeriesFolder.name(run), step, model), metric, score);
    }

    void write(Storage storage, Path file) {
        storage.replace(file, Json.page(this));
    }

    static Optional<SeriesResult> read(Storage storage, Path file) {
        if (!storage.exists(file)) {
            return Optional.empty();
        }
        try {
            ObjectNode stored = JSON.readValue(storage.read(file), ObjectNode.class);
            return Optional.of(JSON.treeToValue(StoredJson.OUTCOME.migrated(stored), SeriesResult.class));
        } catch (IOException e) {
            throw RunException.input(
                    "Cannot read %s: it is corrupt (remove it: the next scheduled run evaluates that run again)",
                    Storage.shown(file));
        }
    }
}
