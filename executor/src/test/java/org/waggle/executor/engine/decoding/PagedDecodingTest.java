package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.EmbeddedImage;
import org.waggle.executor.engine.PageLayout;
import org.waggle.executor.engine.Policy.ShownImages;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.network.ImageExamples;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.rollout.sampler.ContinuousBatch;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Sessions on the smallest pool of pages. A CPU gathers the pages, so it can be compared closely in float32. */
class PagedDecodingTest {
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();
    private static final int SLOTS = 20;
    private static final int MAX_LENGTH = 127;

    static Stream<Named<TextShape>> shapes() {
        return Stream.concat(
                Stream.of(
                        Named.<TextShape>of("windows in standard layers", TestPolicies.VARIANT),
                        NetworkDecodingTest.family("gemma3_text", "'sliding_window': 40, 'sliding_window_pattern': 2")),
                NetworkDecodingTest.shapes().stream());
    }

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("slow")
    void evictedSequencesKeepThePlainCachesLogProbabilitiesInEveryFamily(TextShape shape) {
        try (GeneratingPolicy policy = open(shape)) {
            assertLikePlainCache(policy, new Seed(0), prompts());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void randomSchedulesGiveThePlainCachesLogProbabilitiesAndLeakNoPage(int seed) {
        try (GeneratingPolicy policy = open(seed % 2 == 0 ? TestPolicies.EVERYTHING : TestPolicies.VARIANT)) {
            assertLikePlainCache(policy, new Seed(seed), prompts());
        }
    }

    @ParameterizedTest
    @MethodSource("withImages")
    @Tag("slow")
    void anEvictedSequenceKeepsImagesThatAreNoLongerShown(TextShape shape) {
        ImageExamples images = ImageExamples.of(shape);
        List<int[]> prompts = prompts().stream()
                .map(text -> ImageExamples.join(text, images.wide().ids(), ImageExamples.text(2)))
                .toList();
        try (GeneratingPolicy policy = open(shape)) {
            assertLikePlainCache(policy, new Seed(5), prompts, images.wide());
        }
    }

    static Stream<?> withImages() {
        return ImageExamples.shapes().stream();
    }

    @Test
    void aGroupSharesItsPromptAlsoWithThoseWhoStartLater() {
        try (GeneratingPolicy policy = open(TestPolicies.EVERYTHING);
                PagedDecoding session = smallest(policy)) {
            seat(session, new int[64], 0, 1);
            seat(session, new int[64], 2);
            seat(session, new int[] {1}, 3);
            seat(session, new int[64], 4);

            assertThat(usedPages(policy, session)).containsExactly(2 + 1);
        }
    }

    @Test
    void aWindowFreesThePagesThatItHasPassed() {
        TextShape shape = NetworkDecodingTest.family("gemma3_text", "'sliding_window': 7, 'sliding_window_pattern': 2")
                .getPayload();
        try (GeneratingPolicy policy = open(shape);
                PagedDecoding session = smallest(policy)) {
            seat(session, new int[5], 0);
            session.append(new int[] {0}, new int[][] {new int[115]});

            // The latest prompt has one page in each layer.
            assertThat(usedPages(policy, session)).containsExactly(1 + 1, 4 + 1);
        }
    }

    @Test
    void aContinuousBatchWaitsForPagesAndCutsNoCompletion() {
        try (GeneratingPolicy policy = open(TestPolicies.EVERYTHING)) {
            Map<Integer, List<Integer>> paged = completions(smallest(policy));

            assertThat(paged)
                    .hasSize(24)
                    .allSatisfy((index, tokens) -> assertThat(tokens).hasSize(50));
            assertThat(paged).isEqualTo(completions(plain(policy)));
        }
    }

    @Test
    void withoutPagesALimitLowersTheSlots() {
        try (GeneratingPolicy policy = open(TestPolicies.EVERYTHING)) {
            long limit = policy.decodingMemory().cache(12, MAX_LENGTH) - 1;
            try (CachedDecoding session = CachedDecoding.open(
                    policy, DecodingForm.FIXED, new DecodingSpec(TOKENIZER, SLOTS, MAX_LENGTH, limit))) {
                assertThat(session.slots()).isEqualTo(8);
            }
        }
    }

    private static Map<Integer, List<Integer>> completions(DecodingSession session) {
        Map<Integer, List<Integer>> found = new TreeMap<>();
        List<int[]> prompts = prompts();
        try (session) {
            ContinuousBatch batch = new ContinuousBatch(session);
            IntStream.range(0, 24).forEach(i -> {
                var sequence = batch.open(prompts.get(i / 4));
                sequence.next(new int[0], new SamplingSettings(1, 0, 1, 0, 50, 50, List.of()), new Seed(i), done -> {
                    found.put(i, Arrays.stream(done.tokens()).boxed().toList());
                    sequence.close();
                });
            });
            batch.run();
        }
        return found;
    }

    private static void assertLikePlainCache(
            GeneratingPolicy policy, Seed seed, List<int[]> prompts, EmbeddedImage... images) {
        try (PagedDecoding paged = smallest(policy);
                CachedDecoding plain = plain(policy)) {
            Twins twins = new Twins(paged, plain, new SplittableRandom(seed.bits()));
            for (int round = 0; round < 60; round++) {
                ShownImages shown = images.length == 0 ? () -> {} : policy.show(List.of(images));
                try (shown) {
                    twins.refill(prompts);
                }
                twins.change();
                twins.step();
            }
            assertThat(twins.restored).isGreaterThan(5);
            // The hidden slot of the latest prompt comes last.
            IntStream.rangeClosed(0, SLOTS).forEach(paged::release);
            assertThat(usedPages(policy, paged)).containsOnly(0);
        }
    }

    /** Makes the same random calls to a paged and a plain session. */
    private static final class Twins {
        private final PagedDecoding paged;
        private final List<DecodingSession> both;
        private final SplittableRandom random;
        private final int[] lengths = new int[SLOTS];
        private int restored;

        Twins(PagedDecoding paged, DecodingSession plain, SplittableRandom random) {
            this.paged = paged;
            this.both = List.of(paged, plain);
            this.random = random;
        }

        void refill(List<int[]> prompts) {
            int[] slots = IntStream.range(0, SLOTS)
                    .filter(slot -> lengths[slot] == 0 || random.nextInt(25) == 0)
                    .toArray();
            int[] rows = random.ints(slots.length, 0, prompts.size()).toArray();
            for (DecodingSession session : both) {
                try (DecodingSession.Prefix prefix = session.prefill(prompts)) {
                    session.seat(prefix, rows, slots);
                }
            }
            IntStream.range(0, slots.length).forEach(i -> lengths[slots[i]] = prompts.get(rows[i]).length);
        }

        void change() {
            int[] slots = some(0.2, 41);
            switch (random.nextInt(3)) {
                case 0 -> {
                    int[] from = random.ints(slots.length, 0, SLOTS).toArray();
                    int[] before = lengths.clone();
                    both.forEach(session -> session.fork(from, slots));
                    IntStream.range(0, slots.length).forEach(i -> lengths[slots[i]] = before[from[i]]);
                }
                case 1 -> {
                    int[][] tokens = Arrays.stream(slots)
                            .mapToObj(any ->
                                    random.ints(random.nextInt(40), 0, 37).toArray())
                            .toArray(int[][]::new);
                    both.forEach(session -> session.append(slots, tokens));
                    IntStream.range(0, slots.length).forEach(i -> lengths[slots[i]] += tokens[i].length);
                }
                default -> {
                    int[] ready = ready(slots);
                    both.forEach(session -> session.peek(ready, 1, Collections.nCopies(ready.length, new int[0]), 1));
                }
            }
        }

        /** Both sessions must sample one token, and then continue with another. */
        void step() {
            int[] slots = ready(some(random.nextDouble(), 1));
            List<DecodingSession.Bias> only = random.ints(slots.length, 0, 37)
                    .mapToObj(DecodingSession.Bias::allowing)
                    .toList();
            List<float[]> logp = both.stream()
                    .map(session -> session.step(slots, new float[slots.length], RandomSchedule.SETTINGS, only)
                            .logpPolicy())
                    .toList();
            for (int i = 0; i < slots.length; i++) {
                assertThat(logp.get(0)[i]).isCloseTo(logp.get(1)[i], within(2e-5f));
                int slot = slots[i];
                int token = random.nextInt(37);
                both.forEach(session -> session.force(slot, token));
                lengths[slot]++;
            }
        }

        private int[] ready(int[] wanted) {
            int[] evicted = Arrays.stream(wanted)
                    .filter(slot -> !paged.cache().isResident(slot))
                    .toArray();
            int[] ready = paged.ready(wanted);
            assertThat(ready.length > 0).isEqualTo(wanted.length > 0);
            restored += (int)
                    Arrays.stream(evicted).filter(paged.cache()::isResident).count();
            return ready;
        }

        private int[] some(double share, int room) {
            return IntStream.range(0, SLOTS)
                    .filter(slot -> random.nextDouble() < share && lengths[slot] + room <= MAX_LENGTH)
                    .toArray();
        }
    }

    /** Lengths around the pages of 32 tokens. */
    private static List<int[]> prompts() {
        return IntStream.of(1, 5, 31, 32, 33, 70)
                .mapToObj(length ->
                        new SplittableRandom(length).ints(length, 0, 37).toArray())
                .toList();
    }

    private static void seat(DecodingSession session, int[] prompt, int... slots) {
        try (DecodingSession.Prefix prefix = session.prefill(List.of(prompt))) {
            session.seat(prefix, new int[slots.length], slots);
        }
    }

    private static List<Integer> usedPages(GeneratingPolicy policy, PagedDecoding session) {
        return policy.decodingMemory().staticLayers().stream()
                .map(layer -> session.cache().pool(PageLayout.of(layer.window(), MAX_LENGTH)))
                .distinct()
                .map(pool -> pool.size() - pool.free())
                .toList();
    }

    private static GeneratingPolicy open(TextShape shape) {
        return GeneratingPolicy.of(NetworkDecodingTest.open(shape, Precision.FLOAT32));
    }

    private static PagedDecoding smallest(GeneratingPolicy policy) {
        return (PagedDecoding)
                CachedDecoding.open(policy, DecodingForm.PAGED, new DecodingSpec(TOKENIZER, SLOTS, MAX_LENGTH, 1));
    }

    private static CachedDecoding plain(GeneratingPolicy policy) {
        return CachedDecoding.open(policy, DecodingForm.GROWING, new DecodingSpec(TOKENIZER, SLOTS, MAX_LENGTH));
    }
}
