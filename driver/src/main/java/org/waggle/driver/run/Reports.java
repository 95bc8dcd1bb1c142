package org.waggle.driver.run;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.RecipeReader;
import org.waggle.common.recipe.RecipeSecrets;
import org.waggle.common.storage.Storage;
import org.waggle.driver.metrics.MetricsFile;
import org.waggle.driver.metrics.MetricsLine;
import org.waggle.driver.report.ReportData;
import org.waggle.driver.report.ReportPage;
import org.waggle.driver.report.Sample;
import org.waggle.driver.report.Samples;
import org.waggle.driver.store.RolloutReader;
import org.waggle.driver.store.RolloutTable;
import org.waggle.driver.store.StoredSample;

/** The report of a run, from what lies in its folder. */
public final class Reports {
    /** Samples of a step that a report shows. */
    private static final int SAMPLES = 12;

    private Reports() {}

    /** Metrics of a run; none before its first step. */
    public static List<MetricsLine> lines(Storage storage, RunFolder folder) {
        if (!storage.exists(folder.metrics())) {
            return List.of();
        }
        String text = new String(storage.read(folder.metrics()), StandardCharsets.UTF_8);
        return MetricsFile.parse(folder.metrics().toString(), text);
    }

    /** Writes {@code report.html}. */
    public static void write(Storage storage, RunFolder folder, List<MetricsLine> lines) {
        storage.replace(folder.report(), page(storage, folder, lines).getBytes(StandardCharsets.UTF_8));
    }

    /** The report as HTML, also while the run goes on. */
    public static String page(Storage storage, RunFolder folder, List<MetricsLine> lines) {
        String recipe = new String(storage.read(folder.recipe()), StandardCharsets.UTF_8);
        String name = RecipeReader.name(folder.recipe().toString(), recipe);
        String node = lines.isEmpty() ? "" : lines.get(0).node();
        String placement = storage.exists(folder.placement())
                ? new String(storage.read(folder.placement()), StandardCharsets.UTF_8)
                : "";
        String redacted = RecipeSecrets.redact(folder.recipe().toString(), recipe);
        return ReportPage.html(new ReportData(name, redacted, placement, lines, samples(storage, folder, node)));
    }

    /** A few samples of an early, a middle and a late step. */
    private static List<Samples> samples(Storage storage, RunFolder folder, String node) {
        RolloutTable table = new RolloutTable(storage, folder.rollouts());
        RolloutReader reader = new RolloutReader(table);
        return ReportData.stepsToShow(table.steps()).stream()
                .map(step -> new Samples(
                        step,
                        node,
                        reader.samples(step, SAMPLES).stream()
                                .map(Reports::sample)
                                .toList()))
                .toList();
    }

    private static Sample sample(StoredSample row) {
        double advantage = row.isTrained() ? row.advantage() : Double.NaN;
        return new Sample(row.prompt(), row.completion(), row.answer(), row.reward(), advantage);
    }
}
