package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.executor.model.storage.ModelHost;

@Tag("slow")
class HadoopSettingsTest {
    private static final String KEY = "fs.s3a.access.key";

    @Test
    void tasksAndTheirThreadsGetTheSettingsOfTheSessionThatStartedThem() {
        SparkSession first = SparkSessions.sql("sessions", "local[1]", Map.of());
        try {
            SparkSession second = first.newSession();
            first.conf().set(KEY, "first");
            second.conf().set(KEY, "second");

            assertThat(keysInTask(second, first)).containsExactly("second", "second");
            assertThat(keysInTask(first, second)).containsExactly("first", "first");
            assertThat(SparkSessions.running()).contains(first);
        } finally {
            first.stop();
        }
    }

    @Test
    void aTaskAndItsThreadsAskTheDriverOnceAndTheNextTaskAsksAgain() {
        SparkSession session = SparkSessions.sql("sessions", "local[1]", Map.of());
        try {
            List<Integer> copies = JavaSparkContext.fromSparkContext(session.sparkContext())
                    .parallelize(List.of(1, 2, 3, 4), 2)
                    .map(row -> {
                        // As on an executor, the tag's session is not in this process.
                        new SessionTag("remote").applyToTask();
                        Callable<Integer> copy = () -> System.identityHashCode(HadoopSettings.of(SparkEnv.get()));
                        return row % 2 == 0 ? onHelperThread(copy) : copy.call();
                    })
                    .collect();

            assertThat(copies.get(0)).isEqualTo(copies.get(1)).isNotEqualTo(copies.get(2));
        } finally {
            session.stop();
        }
    }

    private static List<String> keysInTask(SparkSession owner, SparkSession lastToCall) {
        JavaSparkContext spark = JavaSparkContext.fromSparkContext(owner.sparkContext());
        return SparkSessions.within(owner, () -> {
            SparkSessions.within(lastToCall, () -> HadoopSettings.of(spark));
            return spark.parallelize(List.of(0), 1)
                    .flatMap(any -> List.of(key(), onHelperThread(HadoopSettingsTest::key))
                            .iterator())
                    .collect();
        });
    }

    private static <R> R onHelperThread(Callable<R> work) throws InterruptedException, ExecutionException {
        FutureTask<R> helper = new FutureTask<>(ModelHost.find().onCallersDevice(work));
        new Thread(helper).start();
        return helper.get();
    }

    private static String key() {
        return ModelHost.find().storage().configuration().get(KEY);
    }
}
