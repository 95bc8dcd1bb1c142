package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.executor.engine.network.ImageExamples.GEMMA3;
import static org.waggle.executor.engine.network.ImageExamples.QWEN3_VL;
import static org.waggle.executor.engine.network.ImageExamples.join;
import static org.waggle.executor.engine.network.ImageExamples.text;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.PrefillLimits;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.network.ImageExamples;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Cached decoding with images, compared with scoring whole sequences. */
@Tag("slow")
class ImageDecodingTest {
    private static final SamplingSettings SETTINGS = new SamplingSettings(1, 0, 1, 0, 40);
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();
    private static final int SLOTS = 8;

    /** A session that remembers each slot's tokens, and checks every step against scoring them. */
    private static final class Checked implements AutoCloseable {
        private final Policy policy;
        private final DecodingSession session;
        private final int[][] tokens = new int[SLOTS][];

        Checked(TextShape shape, DecodingForm wanted) {
            this.policy = ImageExamples.of(shape).open(shape, Activations.KEPT);
            GeneratingPolicy generating = (GeneratingPolicy) policy;
            DecodingForm form = wanted == DecodingForm.POOLED ? DecodingForm.fastest(generating) : wanted;
            this.session = CachedDecoding.open(generating, form, new DecodingSpec(TOKENIZER, SLOTS, 400));
        }

        void seat(int[] slots, int[]... prompts) {
            int[] rows = new int[slots.length];
            Arrays.setAll(rows, i -> i);
            try (DecodingSession.Prefix prefix = session.prefill(List.of(prompts))) {
                session.seat(prefix, rows, slots);
            }
            Arrays.stream(rows).forEach(i -> tokens[slots[i]] = prompts[i]);
        }

        void append(int[] slots, int[]... more) {
            session.append(slots, more);
            for (int i = 0; i < slots.length; i++) {
                tokens[slots[i]] = join(tokens[slots[i]], more[i]);
            }
        }

        void fork(int from, int to) {
            session.fork(new int[] {from}, new int[] {to});
            tokens[to] = tokens[from];
        }

        void stepTwice(int... slots) {
            float[] uniforms = new float[slots.length];
            Arrays.fill(uniforms, 0.6f);
            for (int step = 0; step < 2; step++) {
                DecodingSession.Draw draw = session.step(slots, uniforms, SETTINGS);
                for (int i = 0; i < slots.length; i++) {
                    int[] all = join(tokens[slots[i]], new int[] {draw.tokens()[i]});
                    TokenBatch batch = TokenBatch.of(List.of(all), new int[] {all.length - 1});
                    assertThat(draw.logpPolicy()[i])
                            .isCloseTo(policy.score(batch, 1).logp()[0], within(2e-5f));
                    tokens[slots[i]] = all;
                }
            }
        }

        @Override
        public void close() {
            session.close();
            policy.close();
        }
    }

    /**
     * Each decoder with a row of the cache for each slot, with pages, and with the CPU kernels' pool if they are
     * loaded.
     */
    static Stream<Arguments> caches() {
        return ImageExamples.shapes().stream()
                .flatMap(shape -> Stream.of(DecodingForm.GROWING, DecodingForm.PAGED, DecodingForm.POOLED)
                        .map(form -> Arguments.of(shape, form)));
    }

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    @ParameterizedTest
    @MethodSource("caches")
    void aSlotKeepsItsPositionsWhenItIsMovedForkedOrReused(TextShape shape, DecodingForm wanted) {
        ImageExamples images = ImageExamples.of(shape);
        try (Checked session = new Checked(shape, wanted)) {
            session.seat(
                    new int[] {7, 2, 5},
                    join(images.large().ids(), text(2), images.wide().ids()),
                    text(9),
                    join(text(3), images.tall().ids(), images.tall().ids(), text(2)));
            session.stepTwice(2, 5, 7);
            session.fork(7, 2);
            session.stepTwice(2, 5);
            session.seat(new int[] {5}, text(4));
            session.stepTwice(7, 5);
        }
    }

    @ParameterizedTest
    @MethodSource("caches")
    void appendedImagesAreReadAcrossSpansAndPasses(TextShape shape, DecodingForm wanted) {
        ImageExamples images = ImageExamples.of(shape);
        try (Checked session = new Checked(shape, wanted)) {
            session.session.isolate();
            session.seat(new int[] {1, 4}, join(text(2), images.wide().ids(), text(1)), text(5));
            session.stepTwice(1);
            // The second slot's first span would end with an id that two images share.
            session.append(
                    new int[] {1, 4},
                    join(text(3), images.large().ids(), text(2), images.tall().ids(), text(1)),
                    join(text(PrefillLimits.SPAN_TOKENS - 1), images.tall().ids(), text(2)));
            session.stepTwice(1, 4);
        }
    }

    @ParameterizedTest
    @MethodSource("caches")
    void anAppendCanFinishAnImageThatTextInterrupts(TextShape shape, DecodingForm wanted) {
        int[] ids = ImageExamples.of(shape).tall().ids();
        int[] prompt = join(text(2), Arrays.copyOf(ids, 4), text(1), Arrays.copyOfRange(ids, 4, 8), text(2));
        try (Checked session = new Checked(shape, wanted)) {
            for (int cut : shape.equals(GEMMA3) ? new int[] {2, 6, 7} : new int[] {2, 4, 6, 7, 10}) {
                session.seat(new int[] {0}, Arrays.copyOf(prompt, cut));
                session.append(new int[] {0}, Arrays.copyOfRange(prompt, cut, prompt.length));
                session.stepTwice(0);
            }
        }
    }

    @Test
    void aCutThatWouldChangeTheResultIsRefused() {
        int[] ids = ImageExamples.of(GEMMA3).tall().ids();
        try (Checked session = new Checked(GEMMA3, DecodingForm.POOLED)) {
            session.seat(new int[] {0}, Arrays.copyOf(ids, 3));
            assertThatThrownBy(() -> session.append(new int[] {0}, Arrays.copyOfRange(ids, 3, 8)))
                    .hasMessageStartingWith("Cannot continue a sequence after token 3 of an image");
            assertThatThrownBy(() -> session.seat(new int[] {1}, Arrays.copyOf(ids, 1)))
                    .hasMessageEndingWith("the tokens end before they tell two images apart");
        }
    }

    @Test
    void anImageTokenCannotBeForced() {
        try (Checked session = new Checked(QWEN3_VL, DecodingForm.POOLED)) {
            assertThatThrownBy(() -> session.session.force(0, -7)).hasMessageStartingWith("Invalid token: -7");
        }
    }
}
