package org.waggle.executor.engine.decoding;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.executor.engine.LogitRules;

/** A session's {@link LogitRules}, and the tokens of its slots if the rules depend on them. */
final class SlotRules {
    private static final int[] NO_TOKENS = {};

    private final SlotTable table;
    private final int vocabulary;
    private final double penalty;
    private final int[] suppressed;
    private final int[] suppressedFirst;
    private final boolean isEmpty;

    /** By slot and position. Entries beyond a slot's length are stale. */
    private final int[][] sequences;

    /**
     * How one slot's next token is sampled.
     *
     * @param bias the sampler's
     * @param repeated distinct tokens that get the repetition penalty
     */
    record Row(Bias bias, int[] repeated, int[] suppressed) {
        static final Row IDLE = new Row(Bias.NONE, NO_TOKENS, NO_TOKENS);
    }

    /** Creates the rules for a model whose LM head has {@code headRows} rows. */
    SlotRules(LogitRules rules, int headRows, SlotTable table) {
        this.table = table;
        this.vocabulary = Math.min(rules.vocabulary(), headRows);
        this.penalty = rules.repetitionPenalty();
        this.suppressed = known(rules.suppressed().stream().mapToInt(Integer::intValue));
        this.suppressedFirst = known(IntStream.concat(
                IntStream.of(suppressed), rules.suppressedFirst().stream().mapToInt(Integer::intValue)));
        this.isEmpty = vocabulary == headRows && penalty == 1 && suppressedFirst.length == 0;
        this.sequences = new int[table.rows()][0];
    }

    /**
     * Returns whether the rules change no step. Otherwise even the steps that they leave alone take the same path, so
     * that a slot's rounding does not depend on the other slots.
     */
    boolean isEmpty() {
        return isEmpty;
    }

    /** Returns the number of logits in a row. */
    int vocabulary() {
        return vocabulary;
    }

    double penalty() {
        return penalty;
    }

    /** Records the tokens that a slot ends in. The table must have counted them. */
    void endsIn(int slot, int... tokens) {
        if (penalty != 1) {
            int length = table.length(slot);
            if (sequences[slot].length < length) {
                sequences[slot] = Arrays.copyOf(sequences[slot], 2 * length);
            }
            System.arraycopy(tokens, 0, sequences[slot], length - tokens.length, tokens.length);
        }
    }

    /** Follows {@link SlotTable#copy}. */
    void copy(int[] from, int[] to) {
        int[][] before = sequences.clone();
        IntStream.range(0, from.length).forEach(i -> sequences[to[i]] = before[from[i]].clone());
    }

    /** Returns how a slot's next token is sampled, given the sampler's bias. */
    Row row(int slot, Bias bias) {
        if (bias.only()) {
            return new Row(bias, NO_TOKENS, NO_TOKENS);
        }
        return new Row(
                bias,
                penalty == 1 ? NO_TOKENS : known(Arrays.stream(sequences[slot], 0, table.length(slot))),
                table.sampledTokens(slot) == 0 ? suppressedFirst : suppressed);
    }

    /** Returns the distinct tokens that have a logit, which the positions of an image do not. */
    private int[] known(IntStream tokens) {
        BitSet distinct = new BitSet();
        tokens.filter(token -> token >= 0 && token < vocabulary).forEach(distinct::set);
        return distinct.stream().toArray();
    }
}
