package org.waggle.driver.run.series;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.driver.dataset.snapshot.AgeSets;
import org.waggle.driver.observe.paired.HeldOutRow;
import org.waggle.driver.observe.paired.PairedChange;
import org.waggle.driver.observe.paired.RowChanges;
import org.waggle.driver.observe.paired.RowChanges.Part;
import org.waggle.driver.observe.paired.Verdict;
import org.waggle.driver.run.series.SeriesResult.Change;

/**
 * Decides whether a run's model replaces the promoted one. It does not if any metric is clearly worse on any set, at
 * once or over several promotions. Few rows show nothing clearly, so a lower mean also needs a clear gain elsewhere.
 *
 * @param drift the promoted model's
 * @param tolerance the drop of a score that does not count
 */
record Evidence(List<Scores> metrics, Drift drift, double tolerance) {
    private static final String GAIN = "gain";

    /** Equally good models lose so many rows and win none in 1 of 32 comparisons at most. */
    private static final int FEWEST_LOST = 5;

    /** A rise of the loss, in nats, that is no noise on any number of rows. */
    private static final double RUINOUS_LOSS = 1;

    /** Returns the verdict, which is {@code NO_BETTER} if nothing was measured. */
    SeriesStatus status() {
        List<Verdict> verdicts = changes().stream().map(Change::verdict).toList();
        List<Scores> measured =
                metrics.stream().filter(each -> !each.after().rows().isEmpty()).toList();
        if (measured.isEmpty()
                || measured.stream()
                        .anyMatch(each -> !Double.isFinite(each.after().mean()))
                || verdicts.contains(Verdict.WORSE)
                || !drifted().isEmpty()) {
            return SeriesStatus.NO_BETTER;
        }
        if (verdicts.contains(Verdict.BETTER)) {
            return SeriesStatus.BETTER;
        }
        boolean isLower = measured.stream()
                .anyMatch(each -> isDrop(
                        each, each.sign() * (each.after().mean() - each.before().mean())));
        return isLower ? SeriesStatus.NO_BETTER : SeriesStatus.NO_WORSE;
    }

    /** Returns how each metric has changed: overall, and then on each set if there are several. */
    List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        for (Scores each : metrics) {
            judged(each, each.gains())
                    .forEach((set, verdict) -> changes.add(new Change(
                            each.metric(), set, mean(each.before(), set), mean(each.after(), set), verdict)));
        }
        return changes;
    }

    /** Names the metrics that are clearly worse over this promotion and those before it together. */
    List<String> drifted() {
        return metrics.stream()
                .filter(each -> !drift.of(each.metric()).isEmpty())
                .filter(each -> judged(each, summedGains(each)).containsValue(Verdict.WORSE))
                .map(Scores::metric)
                .toList();
    }

    /** Returns the drift of the run's model. A set on which it is clearly better starts again from 0. */
    Drift driftAfter() {
        SortedMap<String, SortedMap<String, Double>> all = new TreeMap<>();
        for (Scores each : metrics) {
            SortedMap<HeldOutRow, Double> sums = summedGains(each);
            Map<String, Verdict> sets = judged(each, sums);
            SortedMap<String, Double> kept = new TreeMap<>();
            sums.forEach((row, sum) -> {
                if (sum != 0 && sets.getOrDefault(row.set(), sets.get("")) != Verdict.BETTER) {
                    kept.put(row.id(), sum);
                }
            });
            all.put(each.metric(), kept);
        }
        return new Drift(all);
    }

    /** What a model has just learned of new rows would hide what its successors lose of them. */
    private SortedMap<HeldOutRow, Double> summedGains(Scores each) {
        Map<String, Double> earlier = drift.of(each.metric());
        SortedMap<HeldOutRow, Double> sums = each.gains();
        sums.keySet().removeIf(row -> row.set().equals(AgeSets.NEW));
        sums.replaceAll((row, gain) -> gain + earlier.getOrDefault(row.id(), 0.0));
        return sums;
    }

    /** Returns the verdict of each set, and the overall one under the empty name; none without finite gains. */
    private SortedMap<String, Verdict> judged(Scores each, SortedMap<HeldOutRow, Double> gains) {
        SortedMap<HeldOutRow, Map<String, Double>> before = new TreeMap<>();
        SortedMap<HeldOutRow, Map<String, Double>> after = new TreeMap<>();
        gains.forEach((row, gain) -> {
            before.put(row, Map.of(GAIN, 0.0));
            after.put(row, Map.of(GAIN, gain));
        });
        return RowChanges.of(GAIN, before, after, metrics.size()).stream()
                .flatMap(changes -> Stream.concat(Stream.of(changes.overall()), changes.sets().stream()))
                .collect(Collectors.toMap(
                        Part::subject, part -> verdict(each, part), (one, other) -> one, TreeMap::new));
    }

    private Verdict verdict(Scores each, Part part) {
        PairedChange change = part.change();
        boolean isWorse = part.verdict() == Verdict.WORSE || isRuin(each, change);
        if (isWorse) {
            return isDrop(each, change.size()) ? Verdict.WORSE : Verdict.UNCLEAR;
        }
        return part.verdict();
    }

    /** The paired test needs ten rows for any verdict, however large the change. */
    private static boolean isRuin(Scores each, PairedChange change) {
        boolean losesMost = change.won() == 0
                && change.lost() >= FEWEST_LOST
                && 2 * change.lost() > change.after().rows();
        return losesMost || (each.metric().equals(Scores.LOSS) && change.size() < -RUINOUS_LOSS);
    }

    private boolean isDrop(Scores each, double gain) {
        return gain < -(each.metric().equals(Scores.LOSS) ? 0 : tolerance);
    }

    private static double mean(Scores.OfModel model, String set) {
        return set.isEmpty()
                ? model.mean()
                : model.rows().entrySet().stream()
                        .filter(row -> row.getKey().set().equals(set))
                        .collect(Collectors.averagingDouble(Map.Entry::getValue));
    }
}
