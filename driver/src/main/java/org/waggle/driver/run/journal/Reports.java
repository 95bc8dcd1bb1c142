package org.waggle.driver.run.journal;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeKeys;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.storage.GrowingFile;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.CodeVersion;
import org.waggle.driver.observe.metrics.MetricsFile;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.RunVerdict;
import org.waggle.driver.observe.progress.RunWarnings;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.driver.report.ChangeSection;
import org.waggle.driver.report.ChangedRow;
import org.waggle.driver.report.ReportData;
import org.waggle.driver.report.ReportPage;
import org.waggle.driver.report.RunComparison;
import org.waggle.driver.report.SampleGroup;
import org.waggle.driver.report.Trials;
import org.waggle.driver.run.session.Handover;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.store.EvaluationTable;
import org.waggle.driver.train.store.RolloutTable;

/** Builds a run's report from the files in its folder. */
public final class Reports {

    private Reports() {}

    /** Reads a run's metrics lines; there are none before its first step. */
    public static List<MetricsLine> lines(Storage storage, RunFolder folder) {
        return read(storage, folder.metrics());
    }

    /** Returns the last step that a run has logged, or 0. */
    public static int lastStep(Storage storage, RunFolder folder) {
        List<MetricsLine> lines = lines(storage, folder);
        return lines.isEmpty() ? 0 : lines.get(lines.size() - 1).step();
    }

    /** Returns a run's steps, with its evaluation before the first update in its place if it has one. */
    public static List<MetricsLine> withInitial(Storage storage, RunFolder folder, List<MetricsLine> steps) {
        List<MetricsLine> all = new ArrayList<>(steps);
        for (MetricsLine initial : read(storage, folder.initialMetrics())) {
            int place = (int)
                    steps.stream().filter(line -> line.step() <= initial.step()).count();
            if (place < steps.size()) {
                all.add(place, initial);
            }
        }
        return all;
    }

    /** Reads the evaluation before the first update, if there is one. */
    static Optional<MetricsLine> initial(Storage storage, RunFolder folder) {
        return read(storage, folder.initialMetrics()).stream().findFirst();
    }

    private static List<MetricsLine> read(Storage storage, Path file) {
        return storage.exists(file)
                ? MetricsFile.parse(
                        file.toString(), new String(GrowingFile.read(storage, file), StandardCharsets.UTF_8))
                : List.of();
    }

    /**
     * Reads the runs with the given ids, to compare them.
     *
     * @throws RunException if an id is not among the runs, or there are too many
     */
    public static RunComparison comparison(Storage storage, List<RunStatus> runs, List<String> ids) {
        if (ids.size() > RunComparison.MAX_RUNS) {
            throw RunException.input("Cannot compare %d runs (choose at most %d)", ids.size(), RunComparison.MAX_RUNS);
        }
        List<RunComparison.Run> chosen = new ArrayList<>();
        for (String id : ids) {
            RunFolder folder = runs.stream()
                    .filter(run -> run.id().equals(id))
                    .findFirst()
                    .map(run -> new RunFolder(storage.qualified(run.folder())))
                    .orElseThrow(() -> RunException.input("Unknown run: %s (waggle runs lists the ids)", id));
            Map<String, String> keys = storage.exists(folder.recipe())
                    ? RecipeKeys.of(
                            folder.recipe().toString(), new StoredRun(storage, folder).text(PhasePlugin.components()))
                    : Map.of();
            chosen.add(new RunComparison.Run(id, keys, withInitial(storage, folder, lines(storage, folder))));
        }
        return new RunComparison(chosen);
    }

    /** Writes {@code report.html}. */
    public static void write(Storage storage, RunFolder folder, List<MetricsLine> lines) {
        storage.replace(folder.report(), page(storage, folder, lines).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the report as HTML. The run may still be in progress. */
    public static String page(Storage storage, RunFolder folder, List<MetricsLine> lines) {
        String recipe = folder.readPublicRecipe(storage);
        String name = RecipeReader.name(folder.recipe().toString(), recipe);
        int step = lines.isEmpty() ? 0 : lines.get(lines.size() - 1).step();
        String placement = storage.exists(folder.placement())
                ? new String(storage.read(folder.placement()), StandardCharsets.UTF_8)
                : "";
        String redacted = RecipeSecrets.redact(folder.recipe().toString(), recipe);
        CheckpointStore store = new CheckpointStore(storage, folder.checkpoints());
        Optional<Manifest> latest = store.latest();
        String checkpoint = latest.map(last -> folder.checkpoints().getName() + "/"
                        + store.folder(last.resultStep()).getName())
                .orElse("");
        List<MetricsLine> all = withInitial(storage, folder, lines);
        Stream<Map.Entry<Integer, String>> hints =
                all.stream().flatMap(line -> line.hints().stream().map(hint -> Map.entry(line.step(), hint)));
        return ReportPage.html(new ReportData(
                name,
                redacted,
                placement,
                checkpoint,
                change(latest, judged(storage, folder, all), new EvaluationTable(storage, folder)),
                all,
                StoredRun.warnings(RunWarnings.read(storage, folder), hints),
                Previews.read(storage, folder, step),
                Trials.read(storage, folder),
                SampleGroup.pick(new RolloutTable(storage, folder.rollouts()))));
    }

    /** Returns those of a run's lines and scores by which its summary and its report judge it. */
    static List<MetricsLine> judged(Storage storage, RunFolder folder, List<MetricsLine> all) {
        // The report has to do without the recipe's components.
        Map<String, String> keys = RecipeKeys.of(folder.recipe().toString(), folder.readPublicRecipe(storage));
        List<MetricsLine> lines = CodeVersion.comparable(all);
        return "auto".equals(keys.get("checkpoints.result"))
                ? Handover.withoutUndone(lines, new CheckpointStore(storage, folder.checkpoints()))
                : lines;
    }

    private static Optional<ChangeSection> change(
            Optional<Manifest> latest, List<MetricsLine> lines, EvaluationTable table) {
        int result = latest.filter(last -> last.resultStep() < last.step())
                .map(Manifest::resultStep)
                .orElse(Integer.MAX_VALUE);
        return RunVerdict.at(result, lines, table)
                .map(verdict -> new ChangeSection(verdict, ChangedRow.pick(verdict.gain(), table)));
    }
}
