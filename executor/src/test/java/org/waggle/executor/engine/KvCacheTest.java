package org.waggle.executor.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.common.architecture.Attention;

class KvCacheTest {
    @Test
    void pagesStayWithinThePlanAndHoldTheWholeSlotsAtAnySizes() {
        SplittableRandom random = new SplittableRandom(0);
        for (int round = 0; round < 2000; round++) {
            int tokens = logUniform(random, 300_000);
            int slots = logUniform(random, 600);
            List<Attention> layers = Stream.generate(() ->
                            new Attention(4, 2, 8).withWindow(random.nextBoolean() ? 0 : logUniform(random, 9000)))
                    .limit(3)
                    .toList();
            DecodingMemory memory = new DecodingMemory(3 * 64, 0, 0, layers);
            long limit = (long) (random.nextDouble() * random.nextInt(3) * memory.cache(slots, tokens));
            KvCache planned = new KvCache(memory, true, slots, tokens + random.nextInt(tokens), limit);
            KvCache cache = new KvCache(memory, true, slots, tokens, limit);

            Map<PageLayout, Integer> pages = cache.pages();

            long bytes = cache.layouts().stream()
                    .mapToLong(layout -> 64L * (pages.getOrDefault(layout, 0) + 1) * layout.pageTokens())
                    .sum();
            assertThat(bytes).isLessThanOrEqualTo(planned.bytes());
            assertThat(new KvCache(memory, false, slots, tokens, limit).bytes()).isLessThanOrEqualTo(planned.bytes());
            assertThat(cache.wholeSlots()).isBetween(Math.min(4, slots), slots);
            pages.forEach((layout, count) ->
                    assertThat((long) count).isGreaterThanOrEqualTo(layout.peakPages(cache.wholeSlots(), tokens)));
        }
    }

    private static int logUniform(SplittableRandom random, int max) {
        return (int) Math.pow(max, random.nextDouble());
    }
}
