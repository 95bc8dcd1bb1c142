package org.waggle.driver.run.series;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.driver.dataset.snapshot.AgeSets.EARLIER;
import static org.waggle.driver.dataset.snapshot.AgeSets.NEW;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.driver.dataset.incremental.Arrivals;
import org.waggle.driver.observe.paired.HeldOutRow;

class EvidenceTest {
    private static final String SCORE = "held-out/pass@1";

    private static Scores.OfModel model(Map<String, double[]> sets) {
        SortedMap<HeldOutRow, Double> rows = new TreeMap<>();
        sets.forEach((set, values) -> IntStream.range(0, values.length)
                .forEach(row -> rows.put(new HeldOutRow(set, row, set + row), values[row])));
        return new Scores.OfModel(
                sets.values().stream()
                        .mapToDouble(values -> DoubleStream.of(values).average().orElseThrow())
                        .average()
                        .orElse(Double.NaN),
                rows);
    }

    /** The first rows of 100 are right. */
    private static double[] right(int rows) {
        return IntStream.range(0, 100).mapToDouble(row -> row < rows ? 1 : 0).toArray();
    }

    private static Scores scores(int earlierBefore, int earlierAfter, int newBefore, int newAfter) {
        return new Scores(
                SCORE,
                model(Map.of(EARLIER, right(earlierBefore), NEW, right(newBefore))),
                model(Map.of(EARLIER, right(earlierAfter), NEW, right(newAfter))));
    }

    private static SeriesStatus status(Scores... metrics) {
        return new Evidence(List.of(metrics), Drift.NONE, 0).status();
    }

    @Test
    void aGainOnNewDataDoesNotHideALossOnEarlierData() {
        assertThat(status(scores(57, 5, 0, 90))).isEqualTo(SeriesStatus.NO_BETTER);
        assertThat(status(scores(57, 55, 0, 47))).isEqualTo(SeriesStatus.BETTER);
        assertThat(new Evidence(List.of(scores(57, 5, 0, 90)), Drift.NONE, 0.6).status())
                .isEqualTo(SeriesStatus.BETTER);
    }

    @Test
    void withinTheNoiseAModelIsPromotedUnlessItsMeanIsLower() {
        assertThat(status(scores(57, 59, 40, 40))).isEqualTo(SeriesStatus.NO_WORSE);
        assertThat(status(scores(57, 55, 40, 40))).isEqualTo(SeriesStatus.NO_BETTER);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 10, 200})
    void aRuinedModelIsNotPromotedOnEqualScores(int rows) {
        SplittableRandom random = new SplittableRandom(rows);
        Scores.OfModel wrong = model(Map.of("", new double[rows]));
        Scores.OfModel before = model(Map.of("", random.doubles(rows, 4, 7).toArray()));
        for (double loss : List.of(173.0, Double.NaN, Double.POSITIVE_INFINITY)) {
            double[] ruined =
                    random.doubles(rows, 0.2, 2).map(part -> part * loss).toArray();

            assertThat(status(
                            new Scores(SCORE, wrong, wrong),
                            new Scores(Scores.LOSS, before, model(Map.of("", ruined)))))
                    .isEqualTo(SeriesStatus.NO_BETTER);
        }
    }

    @ParameterizedTest
    @CsvSource({"loss, 2, 0.3, 173", "held-out/pass@1, 6, 1, 0"})
    void aGainOnManyRowsDoesNotHideTheRuinOfFew(String metric, int rows, double before, double after) {
        Scores small = new Scores(
                metric,
                model(Map.of(
                        EARLIER, DoubleStream.generate(() -> before).limit(rows).toArray(), NEW, right(50))),
                model(Map.of(
                        EARLIER, DoubleStream.generate(() -> after).limit(rows).toArray(), NEW, right(50))));

        assertThat(status(scores(50, 50, 0, 90), small)).isEqualTo(SeriesStatus.NO_BETTER);
    }

    @Test
    void withoutHeldOutRowsNothingIsPromoted() {
        assertThat(status(new Scores(SCORE, model(Map.of()), model(Map.of())))).isEqualTo(SeriesStatus.NO_BETTER);
    }

    @Test
    void smallLossesAddUpFromTheLastClearGain() {
        Drift drift = new Evidence(List.of(scores(20, 80, 0, 50)), Drift.NONE, 0).driftAfter();
        int right = 80;
        Evidence night = new Evidence(List.of(scores(right, right - 2, 0, 50)), drift, 0);
        while (night.status().promotes() && right > 20) {
            right -= 2;
            night = new Evidence(List.of(scores(right, right - 2, 0, 50)), night.driftAfter(), 0);
        }

        assertThat(right).isBetween(72, 76);
        assertThat(night.drifted()).containsExactly(SCORE);
    }

    @Test
    void equallyGoodModelsAreRarelyCalledBetter() {
        SplittableRandom random = new SplittableRandom(1);
        long better = IntStream.range(0, 400)
                .mapToObj(any -> status(IntStream.range(0, 2)
                        .mapToObj(metric -> new Scores(metric == 0 ? SCORE : Scores.LOSS, noise(random), noise(random)))
                        .toArray(Scores[]::new)))
                .filter(SeriesStatus.BETTER::equals)
                .count();

        assertThat(better).isLessThanOrEqualTo(400 / 20);
    }

    private static Scores.OfModel noise(SplittableRandom random) {
        return model(Map.of(
                EARLIER, random.doubles(80).toArray(), NEW, random.doubles(20).toArray()));
    }

    @Test
    void theOutcomeNamesEachSet() {
        Evidence evidence = new Evidence(List.of(scores(57, 58, 0, 47)), Drift.NONE, 0);

        assertThat(new OutcomeText(2, 7, new Arrivals(412, 412, "", false), evidence, "runs/000001").text())
                .isEqualTo("better: runs/000002 after step 7, on 412 new rows and 412 earlier ones; held-out/pass@1"
                        + " 0.285 → 0.525 (better), earlier data 0.570 → 0.580, new data 0.000 → 0.470 (better);"
                        + " it replaces runs/000001");
    }
}
