package org.waggle.agents.reward;

import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.waggle.common.data.Scores;

/** Builds episode scores from per-turn scores. */
final class TurnScores {
    private TurnScores() {}

    /** Returns each episode's score as the sum of its per-turn scores, which are given as [episodes][turns]. */
    static Scores of(Stream<double[]> episodes) {
        double[][] turns = episodes.toArray(double[][]::new);
        return new Scores(
                Stream.of(turns)
                        .mapToDouble(each -> DoubleStream.of(each).sum())
                        .toArray(),
                turns);
    }
}
