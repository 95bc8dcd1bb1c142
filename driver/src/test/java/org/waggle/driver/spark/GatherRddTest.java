package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Precision;
import org.waggle.driver.spark.state.WeightShard;

@Tag("slow")
class GatherRddTest {
    private static final CountDownLatch READERS = new CountDownLatch(GatheredShards.AT_ONCE);
    private static JavaSparkContext spark;

    @BeforeAll
    static void start() {
        spark = SparkSessions.open("test", "local[2]", Map.of("spark.ui.enabled", "false"));
    }

    @AfterAll
    static void stop() {
        spark.close();
    }

    private static JavaRDD<Integer> numbers(int count) {
        return spark.parallelize(IntStream.range(0, count).boxed().toList(), count);
    }

    private static WeightShard shard(int index) {
        return WeightShard.of(Precision.FLOAT32, index, 0, new float[1]);
    }

    private static List<Integer> indices(Iterable<WeightShard> shards) {
        List<Integer> indices = new ArrayList<>();
        shards.forEach(shard -> indices.add(shard.index()));
        return indices;
    }

    @Test
    void eachLaneReadsAllShardsOfItsNodeAndStartsAtAnother() {
        List<String> read = Transfers.collect(GatherRdd.of(
                numbers(6),
                0,
                List.of(numbers(10).map(GatherRddTest::shard)),
                new GatherRdd.Lanes(2, 3, 5),
                (node, lane, work, weights) ->
                        List.of(indices(weights.get(0)).toString()).iterator()));

        assertThat(read)
                .containsExactly(
                        "[0, 1, 2, 3, 4]",
                        "[1, 2, 3, 4, 0]",
                        "[3, 4, 0, 1, 2]",
                        "[5, 6, 7, 8, 9]",
                        "[6, 7, 8, 9, 5]",
                        "[8, 9, 5, 6, 7]");
    }

    @Test
    void severalShardsAreReadAtOnce() {
        JavaRDD<WeightShard> meeting = numbers(GatheredShards.AT_ONCE).map(index -> {
            READERS.countDown();
            assertThat(READERS.await(5, TimeUnit.MINUTES)).isTrue();
            return shard(index);
        });

        List<Integer> read = Transfers.collect(GatherRdd.of(
                numbers(1),
                0,
                List.of(meeting),
                new GatherRdd.Lanes(1, 1, GatheredShards.AT_ONCE),
                (node, lane, work, weights) -> indices(weights.get(0)).iterator()));

        assertThat(read).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aTaskGetsConsecutiveLanesOfOneNode() {
        List<String> tasks = Transfers.collect(GatherRdd.ofTasks(
                numbers(20),
                10,
                List.of(),
                new GatherRdd.Lanes(2, 5, 1).inTasksOf(2),
                (node, lane, work, weights) -> List.of("%d/%d: %s"
                                .formatted(
                                        node,
                                        lane,
                                        work.stream().map(Iterator::next).toList()))
                        .iterator()));

        assertThat(tasks)
                .containsExactly(
                        "0/0: [10, 11]", "0/2: [12, 13]", "0/4: [14]", "1/0: [15, 16]", "1/2: [17, 18]", "1/4: [19]");
    }
}
