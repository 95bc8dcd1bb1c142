package org.waggle.driver.run.series;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.driver.dataset.incremental.Arrivals;
import org.waggle.driver.observe.paired.Verdict;
import org.waggle.driver.run.series.SeriesResult.Change;

/**
 * Says in one line what a run of a series has achieved.
 *
 * @param rival names the model that it was compared with
 */
record OutcomeText(int run, int step, Arrivals rows, Evidence evidence, String rival) {
    String text() {
        SeriesStatus status = evidence.status();
        List<String> parts = new ArrayList<>();
        parts.add("%s: %s after step %d%s".formatted(status.words(), SeriesFolder.name(run), step, rowsText()));
        List<Change> changes = evidence.changes();
        evidence.metrics().stream()
                .filter(each -> !each.after().rows().isEmpty())
                .forEach(each -> parts.add(text(each, changes)));
        if (parts.size() == 1) {
            parts.add("no row is held out to compare the models on (see task.held-out)");
        }
        evidence.drifted()
                .forEach(metric -> parts.add("with earlier runs, %s has become clearly worse".formatted(metric)));
        parts.add(status.promotes() ? "it replaces " + rival : rival + " stays");
        return String.join("; ", parts);
    }

    private String rowsText() {
        if (rows.newRows() == 0) {
            return "";
        }
        return ", on %,d new rows".formatted(rows.newRows())
                + (rows.replayedRows() == 0 ? "" : " and %,d earlier ones".formatted(rows.replayedRows()));
    }

    private static String text(Scores scores, List<Change> all) {
        List<Change> own = all.stream()
                .filter(each -> each.metric().equals(scores.metric()))
                .toList();
        Verdict overall = own.isEmpty() ? Verdict.UNCLEAR : own.get(0).verdict();
        return scores.metric() + " "
                + text(scores.before().mean(), scores.after().mean(), overall)
                + own.stream()
                        .skip(1)
                        .map(each ->
                                ", %s %s".formatted(each.set(), text(each.baseline(), each.score(), each.verdict())))
                        .collect(Collectors.joining());
    }

    private static String text(double before, double after, Verdict verdict) {
        return "%.3f → %.3f%s".formatted(before, after, verdict == Verdict.UNCLEAR ? "" : " (" + verdict.words() + ")");
    }
}
