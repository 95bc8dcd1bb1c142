package org.waggle.executor.engine.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.executor.engine.network.ImageExamples.GEMMA3;
import static org.waggle.executor.engine.network.ImageExamples.QWEN3_VL;
import static org.waggle.executor.engine.network.ImageExamples.join;
import static org.waggle.executor.engine.network.ImageExamples.text;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.architecture.Network;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.Dropout;
import org.waggle.executor.engine.EmbeddedImage;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.Teacher;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenBatch.Family;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/** Scoring and training with images. architectures/test_images.py compares the results with transformers. */
class ImageRowsTest {
    private static final String SHAPES = "org.waggle.executor.engine.network.ImageExamples#shapes";
    private static final float TOLERANCE = 2e-5f;

    private final ImageExamples images = ImageExamples.of(QWEN3_VL);

    @ParameterizedTest
    @MethodSource(SHAPES)
    void aSequenceScoresInABatchAsItDoesAlone(TextShape shape) {
        ImageExamples own = ImageExamples.of(shape);
        try (Policy policy = own.open(shape, Activations.KEPT)) {
            float[] together = policy.score(own.batch(), 1).logp();

            int start = 0;
            for (Family family : own.batch().families()) {
                for (int[] completion : family.completions()) {
                    assertThat(Arrays.copyOfRange(together, start, start + completion.length))
                            .containsExactly(logp(policy, family.prompt(), completion), within(TOLERANCE));
                    start += completion.length;
                }
            }
            assertThat(Math.abs(together[0] - together[5])).isGreaterThan(100 * TOLERANCE);
        }
    }

    @ParameterizedTest
    @MethodSource(SHAPES)
    void checkpointingChangesNoBitOfTheGradient(TextShape shape) {
        ImageExamples own = ImageExamples.of(shape);
        try (Policy kept = own.open(shape, Activations.KEPT);
                Policy recomputed = own.open(shape, Activations.RECOMPUTED)) {
            assertThat(gradient(recomputed, own.batch())).isEqualTo(gradient(kept, own.batch()));
        }
    }

    @Test
    void imageTokensAreNotPredictedAndTrainNoEmbedding() {
        int[] prompt = text(3);
        try (Policy policy = images.open(QWEN3_VL, Activations.KEPT)) {
            TokenBatch onlyImage = batch(prompt, images.wide().ids());
            TokenScores scores = policy.score(onlyImage, 1);
            assertThat(scores.logp()).hasSize(6).containsOnly(0);
            assertThat(scores.entropy()).containsOnly(0);
            assertThat(largest(gradient(policy, onlyImage))).isZero();

            float[] gradient = gradient(policy, images.batch());
            assertThat(largest(Arrays.copyOf(gradient, 32))).isZero();
            assertThat(largest(Arrays.copyOfRange(gradient, 32 * prompt[0], 32 * prompt[0] + 32)))
                    .isPositive();
        }
    }

    @Test
    void dropoutFollowsAnImageIntoAnyBatch() {
        Lora lora = new Lora(2, 3, AdapterLayout.modules(QWEN3_VL));
        float[] values = Networks.values(AdapterLayout.of(QWEN3_VL, lora).parameters());
        Dropout dropout = new Dropout(0.5f, new Seed(1));
        try (Policy base = images.open(QWEN3_VL, Activations.KEPT);
                Policy policy = base.adapted(lora, TestPolicies.source(values))) {
            policy.show(images.all());
            TokenBatch alone = TokenBatch.of(images.batch().families().subList(0, 1));
            float[] dropped = policy.score(alone.with(dropout), 1).logp();

            assertThat(dropped).isNotEqualTo(policy.score(alone, 1).logp());
            assertThat(Arrays.copyOf(
                            policy.score(images.batch().with(dropout), 1).logp(), dropped.length))
                    .containsExactly(dropped, within(TOLERANCE));
        }
    }

    @Test
    void aTeacherReadsItsOwnRows() {
        ImageExamples theirs = ImageExamples.of(GEMMA3);
        try (Policy policy = images.open(QWEN3_VL, Activations.KEPT);
                Policy teacher = theirs.open(GEMMA3, Activations.KEPT)) {
            TokenScores scores = policy.score(images.batch().withTeacher(new Teacher(teacher, 1)), 1);

            assertThat(scores.teacher().logp())
                    .containsExactly(teacher.score(theirs.batch(), 1).logp(), within(TOLERANCE));
        }
    }

    @Test
    void anImageCanBeReadUntilEveryoneWhoShowsItHasClosedIt() {
        int[] prompt = join(text(2), images.wide().ids());
        try (Policy policy =
                new ImageExamples(images.tall(), images.tall(), images.large()).open(QWEN3_VL, Activations.KEPT)) {
            Policy.ShownImages first = policy.show(List.of(images.wide()));
            Policy.ShownImages second = policy.show(List.of(images.wide()));
            float[] expected = logp(policy, prompt, text(2));
            first.close();
            first.close();
            assertThat(logp(policy, prompt, text(2))).isEqualTo(expected);
            second.close();

            // The tall image, which is still shown, has the same first id.
            assertThatThrownBy(() -> logp(policy, prompt, text(2)))
                    .hasMessage(
                            "Cannot read image token %d: it and the tokens around it match no image that the policy is"
                                    + " being shown",
                            prompt[2])
                    .isInstanceOfSatisfying(
                            RunException.class, e -> assertThat(e.kind()).isEqualTo(FailureKind.INTERNAL));
        }
    }

    @Test
    void rowsThatDoNotFitTheDecoderAreRefused() {
        int[] ids = images.wide().ids();
        try (Policy policy = images.open(QWEN3_VL, Activations.KEPT)) {
            assertThatThrownBy(() -> policy.show(List.of(new EmbeddedImage(ids, new float[6][32], 3))))
                    .hasMessage("Invalid width of an image's rows: 32 (must be 96 for this decoder)");
            assertThatThrownBy(() -> policy.show(List.of(new EmbeddedImage(ids, new float[5][96], 3))))
                    .hasMessage("Invalid image rows: 5 (must be one for each of 6 ids)");
            assertThatThrownBy(() -> policy.show(List.of(new EmbeddedImage(ids, new float[6][96], 0))))
                    .hasMessage("Invalid image columns: 0 (must divide its 6 tokens)");
        }
    }

    @Test
    void aModelOfTextRefusesImagesAndTheirIds() {
        try (Policy policy = TestPolicies.random(TestPolicies.EVERYTHING, 0.1)) {
            assertThatThrownBy(() -> policy.show(images.all()))
                    .hasMessage("Cannot show images to this policy: it reads none");
            assertThatThrownBy(() -> logp(policy, new int[] {1, -5}, text(2)))
                    .hasMessageStartingWith("Invalid token: -5 (must be in [0, ");
        }
    }

    @Test
    void theMemoryEstimateCountsTheRowsOfEveryStage() {
        Network network = QWEN3_VL.network();
        TextShape blind = NetworkShape.of(new Network(
                network.script(),
                37,
                32,
                network.maxPositions(),
                network.outer(),
                network.layers(),
                network.head(),
                network.aliases()));

        assertThat(memory(QWEN3_VL) - memory(blind)).isEqualTo(10 * 3 * 32 * Float.BYTES);
    }

    private static long memory(TextShape shape) {
        return shape.activationMemory(Precision.FLOAT32, CpuArithmetic.FALLBACK).layers(Activations.RECOMPUTED, 10);
    }

    private static TokenBatch batch(int[] prompt, int[] completion) {
        return TokenBatch.of(List.of(new Family(prompt, List.of(completion))));
    }

    private static float[] logp(Policy policy, int[] prompt, int[] completion) {
        return policy.score(batch(prompt, completion), 1).logp();
    }

    private static double largest(float[] values) {
        return IntStream.range(0, values.length)
                .mapToDouble(i -> Math.abs(values[i]))
                .max()
                .orElseThrow();
    }

    /** Returns the gradient of the sum of all log-probabilities and entropies. */
    private static float[] gradient(Policy policy, TokenBatch batch) {
        float[] ones = new float[batch.scored()];
        Arrays.fill(ones, 1);
        try (GradientAccumulator sum = policy.accumulator()) {
            sum.add(batch, 1, any -> new TokenDerivatives(ones, ones, new float[0][]));
            return TestPolicies.floats(sum.slice(0, sum.size()));
        }
    }
}
