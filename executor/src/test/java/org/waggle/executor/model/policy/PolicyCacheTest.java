package org.waggle.executor.model.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.waggle.common.data.Precision;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.rollout.inference.ModelLoader;

/** The keys name GPUs, but the CPU stands in for each of them. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PolicyCacheTest {
    private static final ComputeSettings CPU = ComputeSettings.cpu(1, 16);
    private static final TokenBatch BATCH = TokenBatch.of(List.<int[]>of(new int[] {1, 5, 7, 2}), new int[] {1});

    private final PolicyCache cache = new PolicyCache();
    private final AtomicInteger gathers = new AtomicInteger();
    private final AtomicInteger opened = new AtomicInteger();
    private final Model model = new ModelLoader(new Storage(new Configuration()))
            .read("src/test/resources/golden/models/qwen3", ModelChoice.NEWEST)
            .model();

    @AfterEach
    void closeAll() {
        cache.enter("none");
    }

    private static PolicyKey key(long version, int gpu) {
        return new PolicyKey("run", "policy", 0, version, false, List.of(gpu));
    }

    private float[] score(PolicyKey key, Runnable whileGathering) {
        WeightSource shards = sink -> {
            gathers.incrementAndGet();
            whileGathering.run();
            new WeightPieces(model.weights(), model.spec().parameters(), Precision.FLOAT32).copyTo(sink);
        };
        return cache.use(key, shards, this::open, PolicyCacheTest::logp);
    }

    private OpenPolicy open(WeightSource source) {
        opened.incrementAndGet();
        return OpenPolicy.of(model.spec(), CPU, source);
    }

    private static <T> List<T> atOnce(int threads, IntFunction<T> work) {
        List<CompletableFuture<T>> started = IntStream.range(0, threads)
                .mapToObj(thread ->
                        CompletableFuture.supplyAsync(() -> work.apply(thread), task -> new Thread(task).start()))
                .toList();
        return started.stream().map(CompletableFuture::join).toList();
    }

    @Test
    void eightLanesOnFourGpusGatherAVersionOnce() {
        Phaser arrived = new Phaser(8);

        List<float[]> scores = atOnce(8, lane -> {
            arrived.arrive();
            return score(key(1, lane % 4), () -> arrived.awaitAdvance(0));
        });

        assertThat(gathers).hasValue(1);
        assertThat(opened).hasValue(4);
        assertThat(scores).allSatisfy(each -> assertThat(each).isEqualTo(scores.get(0)));
    }

    @Test
    void aNewVersionIsGatheredOnceAndRefillsThePolicyOnEachGpu() {
        float[] before = score(key(1, 0), () -> {});
        score(key(1, 1), () -> {});

        float[] gathered = cache.use(key(2, 0), halved(), this::open, PolicyCacheTest::logp);
        float[] copied = score(key(2, 1), () -> {});

        assertThat(gathers).hasValue(1);
        assertThat(opened).hasValue(2);
        try (OpenPolicy fresh = open(halved())) {
            assertThat(logp(fresh)).isEqualTo(gathered).isEqualTo(copied).isNotEqualTo(before);
        }
    }

    @Test
    void aVersionThatIsInUseIsNotRefilled() {
        float[] before = score(key(1, 0), () -> {});

        float[] after = cache.use(key(1, 0), () -> model.open(CPU), held -> {
            assertThat(cache.use(key(2, 0), halved(), this::open, PolicyCacheTest::logp))
                    .isNotEqualTo(before);
            return logp(held);
        });

        assertThat(after).isEqualTo(before);
    }

    @Test
    void afterAFailedRefillThePolicyIsOpenedAgain() {
        float[] before = score(key(1, 0), () -> {});

        assertThatThrownBy(() -> score(key(2, 0), () -> Integer.parseInt("x"))).hasMessageContaining("\"x\"");

        assertThat(score(key(2, 0), () -> {})).isEqualTo(before);
        assertThat(opened).hasValue(2);
    }

    private WeightSource halved() {
        return new WeightPieces(
                (from, length) -> {
                    float[] values = model.weights().read(from, length).clone();
                    IntStream.range(0, length).forEach(i -> values[i] /= 2);
                    return values;
                },
                model.spec().parameters(),
                Precision.FLOAT32);
    }

    private static float[] logp(OpenPolicy open) {
        return open.policy().score(BATCH, 1).logp();
    }

    @Test
    void afterAFailedGatherTheNextLaneGathers() {
        assertThatThrownBy(() -> score(key(1, 0), () -> Integer.parseInt("x"))).hasMessageContaining("\"x\"");

        assertThat(score(key(1, 1), () -> {})).isEqualTo(score(key(1, 0), () -> {}));
        assertThat(gathers).hasValue(2);
    }

    @Test
    void gpusOpenTheirFrozenModelsAtTheSameTime() {
        Phaser both = new Phaser(2);
        Supplier<OpenPolicy> open = () -> {
            both.arriveAndAwaitAdvance();
            return model.open(CPU);
        };

        List<OpenPolicy> policies = atOnce(2, gpu -> cache.use(key(0, gpu), open, policy -> policy));

        assertThat(policies.get(0)).isNotSameAs(policies.get(1));
    }
}
