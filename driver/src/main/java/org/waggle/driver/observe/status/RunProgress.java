package org.waggle.driver.observe.status;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeKeys;
import org.waggle.common.storage.GrowingFile;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.RunWarning;
import org.waggle.driver.observe.metrics.Accuracy;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.progress.RunWarnings;

/**
 * What a run trains, and what it has reached.
 *
 * @param model the model that it started from; empty until it has been prepared
 * @param step the latest step that has ended, or 0
 * @param steps the planned number, or 0 if it is not known yet
 * @param reward the mean reward of the latest step; null if it has none
 * @param score the latest held-out score, or else validation loss; null if there is neither
 * @param metric the name of that score's metric, or empty
 * @param warnings the names of its warnings
 */
public record RunProgress(
        String model,
        int step,
        int steps,
        @Nullable Double reward,
        @Nullable Double score,
        String metric,
        List<String> warnings) {
    static final RunProgress NONE = new RunProgress("", 0, 0, null, null, "", List.of());

    private static final Pattern MODEL = Pattern.compile("models\\.[^.]+\\.path");
    private static final Pattern STEPS = Pattern.compile("(phases\\.[^.]+|job)\\.steps");

    /** Reads a folder, which need not hold a run yet. It reads the recipe as plain keys, and so loads no user code. */
    public static RunProgress of(Storage storage, RunFolder folder) {
        if (!storage.exists(folder.recipe())) {
            return NONE;
        }
        Map<String, String> keys = RecipeKeys.of(folder.recipe().toString(), folder.readPublicRecipe(storage));
        List<String> lines = lines(storage, folder.metrics());
        Optional<MetricsLine> last = newestFirst(lines).findFirst().map(MetricsLine::parse);
        Optional<Accuracy> score = newestFirst(lines)
                .filter(line -> line.contains("\"eval/"))
                .flatMap(line -> score(MetricsLine.parse(line)).stream())
                .findFirst();
        return new RunProgress(
                keys.getOrDefault(
                        "models.policy.path", values(keys, MODEL).findFirst().orElse("")),
                last.map(MetricsLine::step).orElse(0),
                LatestAttempt.read(storage, folder).map(LatestAttempt::steps).orElseGet(() -> steps(keys)),
                last.map(line -> line.numbers().get("reward/mean")).orElse(null),
                score.map(Accuracy::value).orElse(null),
                score.map(Accuracy::metric).orElse(""),
                RunWarnings.read(storage, folder).stream()
                        .map(RunWarning::name)
                        .distinct()
                        .toList());
    }

    /** Returns the complete lines without parsing them, since a list needs only two of a long run's. */
    private static List<String> lines(Storage storage, Path file) {
        return List.of(GrowingFile.wholeLines(storage, file).split("\n"));
    }

    private static Stream<String> newestFirst(List<String> lines) {
        return Lists.reverse(lines).stream().filter(line -> !line.isBlank());
    }

    private static Optional<Accuracy> score(MetricsLine line) {
        return line.heldOutScore()
                .or(() -> Optional.ofNullable(line.numbers().get(MetricsLine.VALIDATION_LOSS))
                        .map(loss -> new Accuracy(MetricsLine.VALIDATION_LOSS, loss, 0)));
    }

    /** A phase whose length is given in epochs has no number here. */
    private static int steps(Map<String, String> keys) {
        List<String> lengths = values(keys, STEPS).toList();
        return lengths.stream().allMatch(length -> length.matches("[1-9]\\d{0,9}"))
                ? Recipe.limitedSteps(
                        lengths.stream().mapToLong(Long::parseLong).sum())
                : 0;
    }

    private static Stream<String> values(Map<String, String> keys, Pattern names) {
        return keys.keySet().stream().filter(names.asMatchPredicate()).map(keys::get);
    }
}
