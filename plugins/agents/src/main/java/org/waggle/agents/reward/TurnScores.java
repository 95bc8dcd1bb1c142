package org.waggle.agents.reward;

import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.waggle.common.data.Scores;

/** Builds the scores of episodes from those of their turns. */
final class TurnScores {
    private TurnScores() {}

    /** Returns scores whose values are the sums of their steps, given as [episodes][turns]. */
    static Scores of(Stream<double[]> episodes) {
        double[][] turns = episodes.toArray(double[][]::new);
        return new Scores(
                Stream.of(turns)
                        .mapToDouble(each -> DoubleStream.of(each).sum())
                        .toArray(),
                turns);
    }
}
