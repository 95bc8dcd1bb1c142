package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.DecodingMemory;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;

/** The bytes of a session's tensors, in the form that a policy decodes with. */
class CacheSizeTest {
    private static final int SLOTS = 16;
    private static final int MAX_LENGTH = 250;

    static List<TextShape> shapes() {
        return List.of(TestPolicies.EVERYTHING, Networks.gpt2("'n_positions': 256,"), Networks.qwen35(""));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void theKernelsCacheThePromptOfAGroupOnce(TextShape shape) {
        DecodingMemory memory = shape.decodingMemory(Precision.FLOAT32);
        try (GeneratingPolicy policy = GeneratingPolicy.of(NetworkDecodingTest.open(shape, Precision.FLOAT32))) {
            // A pool has 32 places for each slot, and half as many to spare.
            int places = policy.usesKernels() ? (2 * 200 + SLOTS * 32) * 3 / 2 : SLOTS * 224;
            assertThat(bytes(policy, List.of(prompt(0, 200), prompt(1, 200)), 220))
                    .isEqualTo(places * memory.bytesPerToken() + SLOTS * memory.bytesPerSlot());
        }
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void theEstimateBoundsFullSlotsWithDistinctPromptsOfAnyLengths(TextShape shape) {
        List<int[]> prompts = IntStream.range(0, SLOTS)
                .mapToObj(slot -> prompt(slot, 1 + 16 * slot))
                .toList();
        long estimate = shape.decodingMemory(Precision.FLOAT32).cache(SLOTS, MAX_LENGTH);
        try (GeneratingPolicy policy = GeneratingPolicy.of(NetworkDecodingTest.open(shape, Precision.FLOAT32))) {
            assertThat(bytes(policy, prompts, MAX_LENGTH)).isBetween(estimate * 9 / 10, estimate);
        }
    }

    /** Returns the size of a cache, without its last hidden states, once all slots have grown to a length. */
    private static long bytes(GeneratingPolicy policy, List<int[]> prompts, int length) {
        DecodingForm form = DecodingForm.fastest(policy);
        int[] slots = IntStream.range(0, SLOTS).toArray();
        int[] rows = IntStream.of(slots).map(slot -> slot % prompts.size()).toArray();
        SlotTable table = new SlotTable(SLOTS);
        try (SessionModel model = new SessionModel(policy, table);
                ComputedPrompts computed = new ComputedPrompts(policy, model, form, prompts, false);
                SlotCache cache = SlotCache.of(policy, form, table, MAX_LENGTH)) {
            computed.seat(cache, rows, slots);
            IntStream.of(slots).forEach(slot -> table.seat(slot, length));
            cache.reserve(slots);
            long values =
                    cache.entries().stream().mapToLong(entry -> entry.size()).sum();
            return Float.BYTES * (values - (long) SLOTS * policy.shape().hidden());
        }
    }

    private static int[] prompt(int first, int length) {
        return IntStream.range(first, first + length).map(i -> i % 37).toArray();
    }
}
