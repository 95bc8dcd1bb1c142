package org.waggle.executor.learn.advantage;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Moments;
import org.waggle.common.data.ScoredGroup;
import org.waggle.executor.learn.gradient.InitialValues;

/**
 * Converts a critic's outputs to the units of one batch's returns. For a token of turn k, with the value head's output
 * h and an initial critic's score s:
 *
 * <pre>V = baseline_k + headWeight × h + initialWeight × s</pre>
 *
 * @param baselines make each turn's mean value equal its mean Monte Carlo return, [turns]
 * @param deviation standard deviation of those returns within turns; 0 if they differ only by rounding
 * @param headWeight that deviation, or less if V would otherwise vary more than the returns, as it may with a head that
 *     was trained on raw rewards
 * @param initialWeight least-squares slope of the returns on s, at least 0, since a reward model has units of its own
 */
record ValueScale(double[] baselines, double deviation, double headWeight, double initialWeight)
        implements Serializable {
    private static final double ROUNDING = 1e-7;

    /**
     * Statistical moments, over the tokens of one turn, of the returns, the value head's outputs and the initial
     * critic's scores. {@code sum} holds the moments of return plus initial score, from which the covariance of the two
     * is derived.
     */
    private record Turn(Moments returns, Moments head, Moments initial, Moments sum) implements Serializable {
        Turn and(Turn other) {
            return new Turn(
                    returns.and(other.returns), head.and(other.head), initial.and(other.initial), sum.and(other.sum));
        }
    }

    static ValueScale fittedTo(MappableBatch batch, GeneralizedAdvantage gae) {
        List<Turn> turns = merged(batch.map(group -> turns(group, gae)));
        double ofReturns = variance(turns, Turn::returns);
        double ofInitial = variance(turns, Turn::initial);
        double covariance = (variance(turns, Turn::sum) - ofReturns - ofInitial) / 2;
        double headWeight = Math.sqrt(ofReturns / Math.max(1, variance(turns, Turn::head)));
        double initialWeight = ofInitial > 0 ? Math.max(0, covariance / ofInitial) : 0;
        double[] baselines = turns.stream()
                .mapToDouble(turn ->
                        turn.returns.mean() - headWeight * turn.head.mean() - initialWeight * turn.initial.mean())
                .toArray();
        return new ValueScale(baselines, Math.sqrt(ofReturns), headWeight, initialWeight);
    }

    /**
     * Returns the value estimate before each token of a completion from the batch, in the units of the returns,
     * [tokens]. Masked tokens get 0.
     */
    double[] values(Completion completion) {
        float[] initial = InitialValues.of(completion);
        float[] head = InitialValues.subtractedFrom(completion.trace().values(), completion);
        double[] values = new double[completion.length()];
        List<int[]> turns = tokensByTurn(completion);
        for (int turn = 0; turn < turns.size(); turn++) {
            for (int token : turns.get(turn)) {
                values[token] = baselines[turn] + headWeight * head[token] + initialWeight * initial[token];
            }
        }
        return values;
    }

    private static List<Turn> turns(ScoredGroup group, GeneralizedAdvantage gae) {
        return merged(IntStream.of(group.places())
                .mapToObj(index -> turns(group.group().completions().get(index), gae.monteCarloReturns(group, index)))
                .toList());
    }

    private static List<Turn> turns(Completion completion, double[] returns) {
        float[] initial = InitialValues.of(completion);
        float[] head = InitialValues.subtractedFrom(completion.trace().values(), completion);
        return tokensByTurn(completion).stream()
                .map(tokens -> new Turn(
                        moments(tokens, token -> returns[token]),
                        moments(tokens, token -> head[token]),
                        moments(tokens, token -> initial[token]),
                        moments(tokens, token -> returns[token] + initial[token])))
                .toList();
    }

    private static List<int[]> tokensByTurn(Completion completion) {
        int[] ends = completion.trace().turnEnds();
        return IntStream.range(0, ends.length)
                .mapToObj(turn -> IntStream.rangeClosed(turn == 0 ? 0 : ends[turn - 1] + 1, ends[turn])
                        .filter(token -> completion.trace().trained()[token])
                        .toArray())
                .toList();
    }

    private static Moments moments(int[] tokens, IntToDoubleFunction quantity) {
        return Moments.of(IntStream.of(tokens).mapToDouble(quantity).toArray());
    }

    private static List<Turn> merged(List<List<Turn>> parts) {
        List<Turn> merged = new ArrayList<>();
        for (List<Turn> part : parts) {
            int shared = Math.min(merged.size(), part.size());
            for (int turn = 0; turn < shared; turn++) {
                merged.set(turn, merged.get(turn).and(part.get(turn)));
            }
            merged.addAll(part.subList(shared, part.size()));
        }
        return merged;
    }

    /** Returns a quantity's variance around each turn's own mean, or 0 if that is only rounding error. */
    private static double variance(List<Turn> turns, Function<Turn, Moments> quantity) {
        Moments all = turns.stream().map(quantity).reduce(Moments.NONE, Moments::and);
        double variance =
                turns.stream().map(quantity).mapToDouble(Moments::squares).sum() / Math.max(1, all.count());
        return Math.sqrt(variance) > ROUNDING * (Math.abs(all.mean()) + all.deviation()) ? variance : 0;
    }
}
