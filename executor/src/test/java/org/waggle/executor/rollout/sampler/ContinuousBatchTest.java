package org.waggle.executor.rollout.sampler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Generator;

/** What a continuous batch makes its session compute. */
class ContinuousBatchTest {
    private static final SamplingSettings TWO_TOKENS = new SamplingSettings(1, 0, 1, 0, 2);
    private static final int[] OBSERVATION = {7, 8, 9};

    /** Samples each slot's length as its token, and counts the tokens that it is given. */
    private static final class Lengths implements DecodingSession {
        private final int[] lengths = new int[6];
        private List<int[]> prompts = List.of();
        private int prefilled;
        private int appends;

        @Override
        public Prefix prefill(List<int[]> computed) {
            prompts = computed;
            prefilled += computed.stream().mapToInt(prompt -> prompt.length).sum();
            return () -> {};
        }

        @Override
        public void seat(Prefix prefix, int[] rows, int[] slots) {
            IntStream.range(0, slots.length).forEach(i -> lengths[slots[i]] = prompts.get(rows[i]).length);
        }

        @Override
        public void append(int[] slots, int[][] tokens) {
            IntStream.range(0, slots.length).forEach(i -> lengths[slots[i]] += tokens[i].length);
            prefilled += Arrays.stream(tokens).mapToInt(each -> each.length).sum();
            appends++;
        }

        @Override
        public Draw step(int[] slots, float[] uniforms, SamplingSettings settings) {
            float[] zeros = new float[slots.length];
            return new Draw(Arrays.stream(slots).map(slot -> lengths[slot]++).toArray(), zeros, zeros, zeros);
        }

        @Override
        public int slots() {
            return lengths.length;
        }

        @Override
        public boolean ends(int token) {
            return false;
        }

        @Override
        public String text(int[] tokens) {
            return "";
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 30})
    void eachTokenIsPrefilledOnceAndTurnsThatAreDueShareAnAppend(int turns) {
        Lengths session = new Lengths();
        Generator generator = new ContinuousBatch(session);
        int[][] prompts = {new int[10], new int[20]};
        List<List<Integer>> firstTokens = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            firstTokens.add(new ArrayList<>());
            play(generator.open(prompts[i % 2]), new int[0], turns, firstTokens.get(i));
        }
        generator.run();
        assertThat(session.prefilled).isEqualTo(10 + 20 + 6 * (turns - 1) * OBSERVATION.length);
        assertThat(session.appends).isEqualTo(turns - 1);
        for (int i = 0; i < 6; i++) {
            int prompt = prompts[i % 2].length;
            assertThat(firstTokens.get(i))
                    .isEqualTo(IntStream.range(0, turns)
                            .mapToObj(turn -> prompt + turn * (2 + OBSERVATION.length))
                            .toList());
        }
    }

    @Test
    void aContextJoinsItsPartsInOrder() {
        int[] prompt = {1, 2};
        Context first = new Context(prompt).plus(new int[0]);
        assertThat(first.plus(new int[] {3}).plus(OBSERVATION).tokens()).containsExactly(1, 2, 3, 7, 8, 9);
        assertThat(first.tokens()).isSameAs(prompt);
    }

    private static void play(Generator.Sequence sequence, int[] appended, int turns, List<Integer> firstTokens) {
        sequence.next(appended, TWO_TOKENS, new Seed(0), turn -> {
            firstTokens.add(turn.tokens()[0]);
            if (turns == 1) {
                sequence.close();
            } else {
                play(sequence, OBSERVATION, turns - 1, firstTokens);
            }
        });
    }
}
