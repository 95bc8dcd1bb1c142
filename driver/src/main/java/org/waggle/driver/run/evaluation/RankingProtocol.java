package org.waggle.driver.run.evaluation;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * How {@link RankedAnswers} reads problems and presents their completions to a reward.
 *
 * @param reader passes each problem of a file to a consumer
 */
public record RankingProtocol(BiConsumer<Path, Consumer<JsonLine>> reader, Scoring scoring) {
    /** One problem per line, whose completions are scored as one group. */
    public static final RankingProtocol STANDARD = new RankingProtocol(
            JsonLine::each,
            (line, right, reward) ->
                    reward.apply(IntStream.range(0, right.length).boxed().toList()));

    /** Gives the completions of one problem the scores that they are ranked by. */
    @FunctionalInterface
    public interface Scoring {
        /**
         * Returns the scores, [completions].
         *
         * @param right whether each is correct, [completions]
         * @param reward scores the completions at some indices as one group, with -∞ for an unscored one
         */
        double[] scores(JsonLine line, boolean[] right, Function<List<Integer>, double[]> reward);
    }
}
