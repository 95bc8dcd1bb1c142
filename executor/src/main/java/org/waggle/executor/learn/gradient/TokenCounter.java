package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Quantile;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.spi.Batch.TokenValues;

/** Builds a histogram of a per-token quantity over the unmasked tokens, for a {@link Quantile}. */
public sealed interface TokenCounter extends Serializable {
    /**
     * Adds the per-token values of a group to the histogram {@code counts}. A value's histogram bucket is given by its
     * upper 16 bits.
     *
     * @param halves the buckets whose values are counted individually; empty to count all values by bucket
     */
    void count(ScoredGroup group, Set<Integer> halves, Map<Integer, Long> counts);

    /** Counts the token entropies of all completions, whether selected for training or not. */
    record Entropies() implements TokenCounter {
        @Override
        public void count(ScoredGroup group, Set<Integer> halves, Map<Integer, Long> counts) {
            for (Completion completion : group.group().completions()) {
                TokenCounter.count(completion, completion.trace().entropy(), halves, counts);
            }
        }
    }

    /**
     * Counts a per-token quantity over the completions that a step trains on.
     *
     * @param trained samples that are trained on, by group
     */
    record Trained(TokenValues values, Map<GroupId, Set<Integer>> trained) implements TokenCounter {
        @Override
        public void count(ScoredGroup group, Set<Integer> halves, Map<Integer, Long> counts) {
            Set<Integer> samples = trained.getOrDefault(group.group().id(), Set.of());
            if (samples.isEmpty()) {
                return;
            }
            ScoredGroup rewarded = group.at(group.places());
            float[][] numbers = values.of(rewarded);
            List<Completion> completions = rewarded.group().completions();
            for (int index = 0; index < completions.size(); index++) {
                if (samples.contains(completions.get(index).sample())) {
                    TokenCounter.count(completions.get(index), numbers[index], halves, counts);
                }
            }
        }
    }

    /** Returns the moments of a per-token quantity over a group's unmasked tokens, skipping dropped completions. */
    static Moments moments(ScoredGroup group, TokenValues values) {
        ScoredGroup rewarded = group.at(group.places());
        float[][] numbers = values.of(rewarded);
        List<Completion> completions = rewarded.group().completions();
        return Moments.of(IntStream.range(0, numbers.length)
                .boxed()
                .flatMapToDouble(index -> IntStream.range(0, numbers[index].length)
                        .filter(token -> completions.get(index).trace().trained()[token])
                        .mapToDouble(token -> numbers[index][token]))
                .toArray());
    }

    private static void count(Completion completion, float[] numbers, Set<Integer> halves, Map<Integer, Long> counts) {
        TokenTrace trace = completion.trace();
        for (int token = 0; token < trace.length(); token++) {
            if (trace.trained()[token]) {
                Quantile.count(numbers[token], halves, counts);
            }
        }
    }
}
