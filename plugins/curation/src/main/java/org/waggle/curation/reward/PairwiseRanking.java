package org.waggle.curation.reward;

import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;
import org.waggle.driver.run.evaluation.JsonLine;
import org.waggle.driver.run.evaluation.RankingProtocol;

/**
 * RewardMATH's ranking for a judge that compares two solutions (arXiv:2410.01729). The correct solution meets each
 * incorrect one, and ranks below those that it does not beat. It is shown first in every other pair, so position bias
 * earns nothing.
 */
public record PairwiseRanking() implements RankingProtocol.Scoring {
    /** Returns 0 for the correct solution, and for each other 1 if it won, 0 for a tie and -1 if it lost. */
    @Override
    public double[] scores(JsonLine line, boolean[] right, Function<List<Integer>, double[]> reward) {
        List<Integer> correct = IntStream.range(0, right.length)
                .filter(index -> right[index])
                .boxed()
                .toList();
        if (correct.size() != 1) {
            throw RunException.input(
                    "Cannot rank %s pairwise: it has %d correct completions (must have one)",
                    line.place(), correct.size());
        }
        double[] scores = new double[right.length];
        int position = line.number() % 2;
        for (int other = 0; other < right.length; other++) {
            if (!right[other]) {
                double[] pair =
                        reward.apply(position == 0 ? List.of(correct.get(0), other) : List.of(other, correct.get(0)));
                scores[other] =
                        Double.isInfinite(pair[position]) ? 1 : Math.signum(pair[1 - position] - pair[position]);
                position = 1 - position;
            }
        }
        return scores;
    }
}
