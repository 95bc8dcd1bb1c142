package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.text.tokenizer.Tokenizer;

@Tag("slow")
class FinishedSlotsTest {
    private static final int SLOTS = 24;
    private static final TextShape SHAPE = new LlamaConfig(37, 32, 48, 2, 4, 2, 8, 256, 10000, 1e-5, true).shape();
    private static final SamplingSettings SETTINGS = new SamplingSettings(0.9, 0, 1, 0, 40);

    @Test
    void aStepComputesOnlyTheUnfinishedSlotsAndGivesThemTheSameBits() {
        int[] all = IntStream.range(0, SLOTS).toArray();
        try (GeneratingPolicy policy = TestPolicies.random(SHAPE, 0.3);
                Tokenizer tokenizer = TestPolicies.goldenTokenizer();
                CachedDecoding full = seated(policy, tokenizer);
                CachedDecoding draining = seated(policy, tokenizer)) {
            List<Integer> rows = new ArrayList<>();
            for (int step = 0; step < SLOTS; step++) {
                int[] live = unfinishedAt(step);
                rows.add(draining.gather(live));
                float[] expected = full.step(all, uniforms(all, step), SETTINGS).logpPolicy();
                float[] actual =
                        draining.step(live, uniforms(live, step), SETTINGS).logpPolicy();
                for (int i = 0; i < live.length; i++) {
                    assertThat(actual[i])
                            .as("slot %d in step %d", live[i], step)
                            .isEqualTo(expected[live[i]]);
                }
            }
            // libtorch's operators need a multiple of four rows.
            int multiple = policy.usesKernels() ? 1 : 4;
            assertThat(rows)
                    .containsExactlyElementsOf(IntStream.range(0, SLOTS)
                            .mapToObj(finished -> SLOTS - finished / multiple * multiple)
                            .toList());
        }
    }

    /** One slot finishes in each step, in a scattered order. */
    private static int[] unfinishedAt(int step) {
        return IntStream.range(0, SLOTS)
                .filter(slot -> 7 * slot % SLOTS >= step)
                .toArray();
    }

    private static CachedDecoding seated(GeneratingPolicy policy, Tokenizer tokenizer) {
        int[] slots = IntStream.range(0, SLOTS).toArray();
        List<int[]> prompts = IntStream.of(slots)
                .mapToObj(slot -> IntStream.rangeClosed(0, 17 * slot % 60)
                        .map(i -> (slot + 5 * i) % 37)
                        .toArray())
                .toList();
        CachedDecoding session = CachedDecoding.open(policy, new DecodingSpec(tokenizer, SLOTS, 96));
        try (DecodingSession.Prefix prefix = session.prefill(prompts)) {
            session.seat(prefix, slots, slots);
        }
        return session;
    }

    private static float[] uniforms(int[] slots, int step) {
        float[] uniforms = new float[slots.length];
        for (int i = 0; i < slots.length; i++) {
            uniforms[i] = (float) new Seed(slots[i]).at(step).uniform();
        }
        return uniforms;
    }
}
