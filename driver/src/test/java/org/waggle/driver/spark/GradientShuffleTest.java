package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.driver.spark.state.GradientShard;
import org.waggle.driver.spark.state.ReducedShard;
import scala.Tuple2;

@Tag("slow")
class GradientShuffleTest {
    private static final int SHARDS = 3;
    private static final long LARGE_PART = 1L << 30;
    private static JavaSparkContext spark;

    @BeforeAll
    static void start() {
        spark = SparkSessions.open("test", "local[2]", Map.of("spark.ui.enabled", "false"));
    }

    @AfterAll
    static void stop() {
        spark.close();
    }

    /** Lane {@code l} sends {@code values[l]} as every shard, or nothing if that is 0. */
    private static JavaRDD<GradientShard> shuffled(long partBytes, float... values) {
        JavaRDD<Tuple2<Integer, GradientShard>> parts = spark.parallelize(
                        IntStream.range(0, values.length).boxed().toList(), values.length)
                .filter(lane -> values[lane] != 0)
                .flatMap(lane -> IntStream.range(0, SHARDS)
                        .mapToObj(shard -> new Tuple2<>(shard, part(lane, values[lane])))
                        .iterator());
        return GradientShuffle.byShard(parts, SHARDS, partBytes);
    }

    private static GradientShard part(int lane, float value) {
        FloatBuffer values = FloatBuffer.wrap(new float[] {value});
        return new GradientShard(
                lane, () -> values, GradientTransport.FLOAT32, new WeightedSums().add("lane", lane, 1));
    }

    @Test
    void largePartsAreFetchedTwoLanesAtATimeAndInOrder() {
        List<String> seen =
                Transfers.collect(shuffled(LARGE_PART, 1, 1, 1, 0, 0, 0, 1).mapPartitions(parts -> {
                    List<String> lanes = new ArrayList<>();
                    parts.forEachRemaining(part -> lanes.add(part.lane() + " of " + fetched()));
                    return List.of(String.join(", ", lanes)).iterator();
                }));

        assertThat(seen).hasSize(SHARDS).containsOnly("0 of 2, 1 of 2, 2 of 3, 6 of 4");
    }

    private static long fetched() {
        return TaskContext.get().taskMetrics().shuffleReadMetrics().recordsRead();
    }

    @Test
    void theSumFollowsTheLanesHoweverManyAreFetchedAtOnce() {
        for (long partBytes : new long[] {4, 20 << 20, LARGE_PART}) {
            // In float32, 2^24 + 1 rounds to 2^24. So only in this order is the first 1 lost, and the last one kept.
            List<ReducedShard.Partial> sums = Transfers.collect(shuffled(partBytes, 0x1p24f, 1, 0, -0x1p24f, 1, 2)
                    .mapPartitions(parts -> {
                        List<GradientShard> held = GradientShard.collect(parts, 1);
                        assertThat(held).hasSize(1);
                        return List.of(ReducedShard.sum(0, 1, held).partial()).iterator();
                    }));

            assertThat(sums).hasSize(SHARDS).allSatisfy(sum -> {
                assertThat(sum.squaredNorm()).isEqualTo(3 * 3);
                assertThat(sum.sums().means()).containsEntry("lane", (0 + 1 + 3 + 4 + 5) / 5.0);
            });
        }
    }
}
