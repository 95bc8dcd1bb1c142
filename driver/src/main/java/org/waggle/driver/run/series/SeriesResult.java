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
import org.waggle.driver.dataset.incremental.Arrivals;
import org.waggle.driver.observe.paired.Verdict;

/**
 * The result of one invocation of a series. Writing it to a run's folder marks that run as finished.
 *
 * @param run the run's number; if no run was begun, that of the last run, or 0
 * @param step step of the evaluated checkpoint; 0 if none was evaluated
 * @param metric the EVALUATOR/METRIC that decides promotion beside the loss, or else {@code loss}
 * @param score the metric's value for that checkpoint
 * @param baseline its value on the same problems for the promoted model, or for the recipe's model if none was promoted
 * @param text a one-sentence summary for the user
 * @param tie whether the model was promoted with the same score as the one before
 * @param newRows the rows that were new to the run, held-out ones included
 * @param replayedRows the earlier rows that were drawn beside them
 * @param changes all that was compared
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
        long newRows,
        long replayedRows,
        List<Change> changes,
        List<Warning> warnings) {
    private static final ObjectMapper JSON = new ObjectMapper()
            .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    /**
     * How a metric differs between the promoted model and the run's.
     *
     * @param set a held-out set, {@code earlier data} or {@code new data}; empty for the mean over them
     */
    public record Change(String metric, String set, double baseline, double score, Verdict verdict) {}

    public SeriesResult {
        changes = List.copyOf(changes);
        warnings = List.copyOf(warnings);
    }

    /** Creates the outcome of an invocation that compared nothing. */
    private SeriesResult(SeriesStatus verdict, int run, String metric, double score, String text) {
        this(verdict, run, 0, metric, score, score, text, false, 0, 0, List.of(), List.of());
    }

    /** Returns the outcome of a run, without warnings. */
    static SeriesResult of(int run, int step, Arrivals rows, Evidence evidence, String text) {
        Scores first = evidence.metrics().get(0);
        double score = first.after().mean();
        double baseline = first.before().mean();
        SeriesStatus verdict = evidence.status();
        return new SeriesResult(
                verdict,
                run,
                step,
                first.metric(),
                score,
                baseline,
                text,
                verdict.promotes() && score == baseline,
                rows.newRows(),
                rows.replayedRows(),
                evidence.changes(),
                List.of());
    }

    /** Returns the outcome of an invocation that trained nothing. Both scores are those of the model that stays. */
    static SeriesResult nothing(Optional<SeriesResult> last, String metric, String why) {
        double score = last.filter(run -> run.metric.equals(metric))
                .map(run -> run.verdict.promotes() ? run.score : run.baseline)
                .orElse(0.0);
        int run = last.map(SeriesResult::run).orElse(0);
        return new SeriesResult(SeriesStatus.NOTHING_TO_DO, run, metric, score, "nothing to do: " + why);
    }

    /** Returns the outcome of an invocation that failed, which finishes no run. */
    static SeriesResult failed(int run, String metric, String why) {
        return new SeriesResult(SeriesStatus.FAILED, run, metric, 0, "failed: " + why);
    }

    /** Returns this outcome with what its invocation warned of. */
    SeriesResult with(List<Warning> reported) {
        return new SeriesResult(
                verdict, run, step, metric, score, baseline, text, tie, newRows, replayedRows, changes, reported);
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
