package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.PrimitiveIterator;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.LaneTimer;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** What {@code waggle bench} measures with. */
class DecodingBenchmarkTest {
    /** Returns a timer whose rounds take the given milliseconds, the warm-up first. */
    private static LaneTimer timer(int lanes, long... millis) {
        PrimitiveIterator.OfLong readings = LongStream.of(millis)
                .flatMap(round -> LongStream.of(0, TimeUnit.MILLISECONDS.toNanos(round)))
                .iterator();
        return new LaneTimer(lanes, readings::nextLong);
    }

    @Test
    void throughputCountsTheTokensOfAllLanes() {
        try (GeneratingPolicy policy = TestPolicies.golden();
                Tokenizer tokenizer = TestPolicies.goldenTokenizer()) {
            assertThat(new DecodingBenchmark(4, 5, 6).speed(policy, tokenizer, timer(2, 0, 500, 500)))
                    .isEqualTo(2 * 4 * 6 / 0.5);
            // Three rounds for each memory layout, of which the faster one counts.
            assertThat(new EngineBench(policy, timer(2, 0, 1000, 1000, 0, 500, 500)).products(4, 4))
                    .isEqualTo(2 * 4 / 0.5);
        }
    }

    @Test
    void twoFormsAreComparedOnTheSameTokens() {
        try (GeneratingPolicy policy = TestPolicies.golden();
                Tokenizer tokenizer = TestPolicies.goldenTokenizer()) {
            DecodingBenchmark benchmark = new DecodingBenchmark(4, 5, 6);
            DecodingBenchmark.Mode growing = new DecodingBenchmark.Mode(DecodingForm.GROWING, false);
            assertThat(benchmark.difference(policy, tokenizer, growing, growing))
                    .isZero();
            assertThat(benchmark.difference(
                            policy, tokenizer, growing, new DecodingBenchmark.Mode(DecodingForm.PAGED, false)))
                    .isLessThan(1e-5);
            // Only the CPU kernels attend in a way that rounds differently.
            DecodingBenchmark.Mode fastest = DecodingBenchmark.Mode.of(policy, false);
            assertThat(benchmark.difference(policy, tokenizer, growing, fastest))
                    .isLessThan(1e-5)
                    .matches(difference -> difference > 0 == policy.usesKernels());
        }
    }

    @Test
    void onlyTheScoredRowsGoThroughTheHead() {
        try (GeneratingPolicy policy = TestPolicies.golden();
                PtNDManager scope = policy.scope();
                IValue weights = policy.decodingModel().withoutCopies();
                IValue matrices = policy.decoding().matrices(weights);
                TorchArguments arguments = new TorchArguments();
                IValue logits = policy.decodedValue(
                        "products", arguments.shared(matrices).integer(64).integer(3))) {
            assertThat(logits.toTensor(scope).getShape().getShape())
                    .containsExactly(3, policy.tensors().lmHead().getShape().get(0));
        }
    }

    @Test
    void allLanesOfARoundWorkAtOnce() {
        AtomicInteger calls = new AtomicInteger();
        CyclicBarrier together = new CyclicBarrier(3);
        double seconds = timer(3, 125, 500, 250, 375).seconds(() -> {
            calls.incrementAndGet();
            try {
                together.await(5, TimeUnit.MINUTES);
            } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
                throw new IllegalStateException("alone", e);
            }
        });
        // The warm-up does not count, and the third round after it completes the second.
        assertThat(seconds).isEqualTo(0.25);
        assertThat(calls).hasValue(4 * 3);
    }

    @Test
    void aLaneThatThrowsIsTold() {
        Runnable broken = () -> {
            throw new IllegalStateException("broken");
        };
        assertThatThrownBy(() -> new LaneTimer(1).seconds(broken))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot measure: a lane threw java.lang.IllegalStateException: broken");
    }
}
