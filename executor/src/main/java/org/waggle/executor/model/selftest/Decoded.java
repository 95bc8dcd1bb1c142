package org.waggle.executor.model.selftest;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Two completions of each of two prompts, in two turns with a KV cache. The second turn samples with filters.
 *
 * @param appended the tokens between the turns
 * @param tokens [slots][steps]
 * @param logp their log-probabilities, [slots][steps]
 */
record Decoded(List<int[]> prompts, int[] appended, int[][] tokens, float[][] logp) {
    /** Tokens decoded per turn; enough to capture a CUDA graph and replay it. */
    private static final int TURN = 6;

    private static final int STEPS = 2 * TURN;
    private static final SamplingSettings PLAIN = new SamplingSettings(1, 0, 1, 0, STEPS);

    /**
     * Sampling settings that exercise the top-p and min-p kernels, but exclude too little probability for rounding at
     * their thresholds to matter.
     */
    private static final SamplingSettings FILTERED = new SamplingSettings(1, 0, 0.9999, 1e-6, STEPS);

    private static final int SHORT_APPEND = 3;

    /**
     * With the first turn's last token it makes 65 queries, of which the last is alone in a block of a GPU's kernel.
     */
    private static final int LONG_APPEND = 64;

    private static final int[] PROMPT_OF_SLOT = {0, 1, 0, 1};
    private static final int SLOTS = PROMPT_OF_SLOT.length;

    static Decoded by(TinyModel model, OpenPolicy policy) {
        List<int[]> prompts = List.of(TinyModel.tokens(0, 5), TinyModel.tokens(1, 14 + model.extraTokens()));
        int[] appended = TinyModel.tokens(8, model.extraTokens() > 0 ? LONG_APPEND : SHORT_APPEND);
        Decoded decoded = new Decoded(prompts, appended, new int[SLOTS][STEPS], new float[SLOTS][STEPS]);
        int[] slots = IntStream.range(0, SLOTS).toArray();
        try (DecodingSession session = policy.decoding(SLOTS, prompts.get(1).length + appended.length + STEPS);
                DecodingSession.Prefix prefix = session.prefill(prompts)) {
            session.seat(prefix, PROMPT_OF_SLOT, slots);
            for (int step = 0; step < STEPS; step++) {
                if (step == TURN) {
                    session.append(slots, Collections.nCopies(SLOTS, appended).toArray(int[][]::new));
                }
                DecodingSession.Draw draw = session.step(slots, uniforms(step), step < TURN ? PLAIN : FILTERED);
                for (int slot : slots) {
                    decoded.tokens[slot][step] = draw.tokens()[slot];
                    decoded.logp[slot][step] = draw.logpPolicy()[slot];
                }
            }
        }
        return decoded;
    }

    /**
     * Returns the decoding and sampling errors against a reference model. Rounding can change a sampled token, so the
     * reference scores these tokens instead of sampling its own.
     */
    Map<Stage, Double> errors(Policy reference) {
        if (Arrays.stream(tokens).flatMapToInt(Arrays::stream).anyMatch(id -> id < 0 || id >= TinyModel.VOCABULARY)) {
            return Map.of(Stage.SAMPLING, Double.POSITIVE_INFINITY);
        }
        float[] expected = distributions(reference);
        double decode = 0;
        double sampling = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            for (int step = 0; step < STEPS; step++) {
                int first = (slot * STEPS + step) * TinyModel.VOCABULARY;
                int sampled = first + tokens[slot][step];
                double below = IntStream.range(first, sampled)
                        .mapToDouble(i -> Math.exp(expected[i]))
                        .sum();
                double offset = uniforms(step)[slot] - below;
                sampling = Math.max(sampling, Math.max(-offset, offset - Math.exp(expected[sampled])));
                decode = Math.max(decode, Math.abs(logp[slot][step] - expected[sampled]));
            }
        }
        return Map.of(Stage.DECODE, decode, Stage.SAMPLING, sampling);
    }

    /** Returns the log-probability of every possible next token, [slots × steps × vocabulary]. */
    private float[] distributions(Policy reference) {
        List<int[]> everyToken = IntStream.range(0, TinyModel.VOCABULARY)
                .mapToObj(id -> new int[] {id})
                .toList();
        List<TokenBatch.Family> families = IntStream.range(0, SLOTS * STEPS)
                .mapToObj(i -> new TokenBatch.Family(context(i / STEPS, i % STEPS), everyToken))
                .toList();
        return reference.score(TokenBatch.of(families), 1).logp();
    }

    private int[] context(int slot, int step) {
        int first = Math.min(step, TURN);
        return Stream.of(
                        prompts.get(PROMPT_OF_SLOT[slot]),
                        Arrays.copyOf(tokens[slot], first),
                        step < TURN ? new int[0] : appended,
                        Arrays.copyOfRange(tokens[slot], first, step))
                .flatMapToInt(Arrays::stream)
                .toArray();
    }

    private static float[] uniforms(int step) {
        float[] uniforms = new float[SLOTS];
        IntStream.range(0, SLOTS)
                .forEach(
                        slot -> uniforms[slot] = (float) new Seed(slot).at(step).uniform());
        return uniforms;
    }
}
