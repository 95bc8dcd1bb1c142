package org.waggle.executor.learn.gradient;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * The items of one forward and backward pass. Converts between the per-sequence arrays of objectives and the engine's
 * flat row of tokens.
 *
 * <p>The value at a token is that of the prefix before it. So when values are requested, each sequence gets one extra
 * position, for the value of the whole text.
 */
final class MicroBatch {
    private final List<TrainingItem> items;
    private final List<TrainingSequence> sequences;
    private final int values;
    private final boolean hasHiddenStates;
    private final int positions;

    /** Creates a micro-batch that reads {@code values} value head outputs per position, 0 for none. */
    MicroBatch(List<TrainingItem> items, int values) {
        this(items, values, false);
    }

    private MicroBatch(List<TrainingItem> items, int values, boolean hasHiddenStates) {
        this.hasHiddenStates = hasHiddenStates;
        this.items = items;
        this.sequences =
                items.stream().flatMap(item -> item.sequences().stream()).toList();
        this.values = values;
        this.positions = sequences.stream().mapToInt(this::positions).sum();
    }

    /**
     * Returns a micro-batch that reads, at each position, all of a decoder's value head outputs followed by its final
     * hidden state.
     */
    static MicroBatch withHiddenStates(List<TrainingItem> items, TextShape model) {
        return new MicroBatch(items, model.values() + model.hidden(), true);
    }

    /** Returns the number of positions that a sequence takes in the micro-batch's concatenated per-token arrays. */
    private int positions(TrainingSequence sequence) {
        return sequence.tokens().length + (values > 0 ? 1 : 0);
    }

    /** Returns the token batch, in which adjacent sequences with the same prompt share it. */
    TokenBatch tokens() {
        List<TokenBatch.Family> families = new ArrayList<>();
        List<int[]> completions = new ArrayList<>();
        for (int i = 0; i < sequences.size(); i++) {
            int[] prompt = sequences.get(i).promptTokens();
            completions.add(Arrays.copyOf(sequences.get(i).tokens(), positions(sequences.get(i))));
            if (i + 1 == sequences.size()
                    || !Arrays.equals(prompt, sequences.get(i + 1).promptTokens())) {
                families.add(new TokenBatch.Family(prompt, completions));
                completions.clear();
            }
        }
        TokenBatch tokens = TokenBatch.of(families);
        return hasHiddenStates ? tokens.withHiddenStates() : tokens;
    }

    List<TrainingSequence> sequences() {
        return sequences;
    }

    /** Scores the batch with a model, which is shown its images. */
    TokenScores scoredBy(OpenPolicy model, double temperature) {
        return model.seeing(sequences, () -> model.policy().score(tokens(), temperature));
    }

    TokenBatch.Source source(int passTokens, float[][] referenceMeans) {
        return new TokenBatch.Source(sequences, passTokens, referenceMeans);
    }

    /**
     * Returns the old log-probabilities for importance ratios, [N]: the trainer's where they were noted, else the
     * sampler's.
     *
     * @param logp the current policy's log-probabilities, [N]; used where a sequence has NaN
     */
    float[] oldLogp(float[] logp) {
        float[] flat = logp.clone();
        int at = 0;
        for (TrainingSequence sequence : sequences) {
            float[] old = TrainerScores.oldLogp(sequence.attachments()).orElse(sequence.oldLogp());
            for (int token = 0; token < old.length; token++) {
                flat[at + token] = Float.isNaN(old[token]) ? logp[at + token] : old[token];
            }
            at += positions(sequence);
        }
        return flat;
    }

    /**
     * Splits the flat arrays into the per-item inputs of an objective.
     *
     * @param oldLogp old log-probabilities for importance ratios, [N]
     * @param refLogp the reference policy's log-probabilities, [N]
     * @param advantages maps a sequence and its current log-probabilities to its advantages, [tokens]
     */
    List<ItemScores> items(
            TokenScores scores,
            float[] oldLogp,
            float[] refLogp,
            BiFunction<TrainingSequence, float[], float[]> advantages) {
        List<ItemScores> cut = new ArrayList<>();
        int from = 0;
        for (TrainingItem item : items) {
            List<TokenArrays> arrays = new ArrayList<>();
            for (TrainingSequence sequence : item.sequences()) {
                int to = from + sequence.tokens().length;
                int next = from + positions(sequence);
                float[] logp = Arrays.copyOfRange(scores.logp(), from, to);
                arrays.add(new TokenArrays(
                        logp,
                        Arrays.copyOfRange(oldLogp, from, to),
                        Arrays.copyOfRange(refLogp, from, to),
                        Arrays.copyOfRange(scores.entropy(), from, to),
                        advantages.apply(sequence, logp),
                        sequence.trained(),
                        values(scores, from, next),
                        sequence.critic(),
                        divergence(scores, from, to)));
                from = next;
            }
            cut.add(new ItemScores(item, arrays));
        }
        return cut;
    }

    /**
     * Adds the next-token accuracy and the entropy of the trained tokens to the metrics. As in TRL, the accuracy of a
     * preference pair counts only the chosen completion.
     */
    void reportPredictions(TokenScores scores, boolean arePairs, WeightedSums sums) {
        int at = 0;
        for (TrainingItem item : items) {
            for (int side = 0; side < item.sequences().size(); side++) {
                TrainingSequence sequence = item.sequences().get(side);
                sums.add("entropy", trainedSum(scores.entropy(), at, sequence), sequence.trainedTokens());
                if (side == 0 || !arePairs) {
                    sums.add("mean_token_accuracy", trainedSum(scores.top1(), at, sequence), sequence.trainedTokens());
                }
                at += positions(sequence);
            }
        }
    }

    /** Returns the sum of a sequence's trained tokens, which start at {@code from} in a flat row. */
    static double trainedSum(float[] row, int from, TrainingSequence sequence) {
        double sum = 0;
        for (int token = 0; token < sequence.tokens().length; token++) {
            sum += sequence.trained()[token] ? row[from + token] : 0;
        }
        return sum;
    }

    private static float[] divergence(TokenScores scores, int from, int to) {
        float[] all = scores.teacher().divergence();
        return all.length == 0 ? all : Arrays.copyOfRange(all, from, to);
    }

    private float[][] values(TokenScores scores, int from, int to) {
        float[][] own = new float[values][];
        for (int value = 0; value < values; value++) {
            own[value] = Arrays.copyOfRange(scores.values()[value], from, to);
        }
        return own;
    }

    /** Concatenates the items' loss derivatives into flat arrays, [N]. */
    TokenDerivatives derivatives(List<ItemLoss> losses) {
        TokenDerivatives all = new TokenDerivatives(
                new float[positions], new float[positions], new float[values][positions], new float[positions]);
        int at = 0;
        int next = 0;
        for (ItemLoss loss : losses) {
            for (ItemLoss.Derivatives part : loss.derivatives()) {
                System.arraycopy(part.logp(), 0, all.logp(), at, part.logp().length);
                System.arraycopy(part.entropy(), 0, all.entropy(), at, part.entropy().length);
                System.arraycopy(part.divergence(), 0, all.divergence(), at, part.divergence().length);
                for (int value = 0; value < part.values().length; value++) {
                    System.arraycopy(part.values()[value], 0, all.values()[value], at, part.values()[value].length);
                }
                at += positions(sequences.get(next));
                next++;
            }
        }
        return all;
    }
}
