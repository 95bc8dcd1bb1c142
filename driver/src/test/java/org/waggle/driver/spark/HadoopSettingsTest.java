package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Test;
import org.waggle.executor.model.ModelHost;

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

    private static List<String> keysInTask(SparkSession owner, SparkSession lastToCall) {
        JavaSparkContext spark = JavaSparkContext.fromSparkContext(owner.sparkContext());
        return SparkSessions.within(owner, () -> {
            HadoopSettings.of(spark);
            HadoopSettings.of(lastToCall);
            return spark.parallelize(List.of(0), 1)
                    .flatMap(any -> {
                        FutureTask<String> helper =
                                new FutureTask<>(ModelHost.find().onCallersDevice(HadoopSettingsTest::key));
                        new Thread(helper).start();
                        return List.of(key(), helper.get()).iterator();
                    })
                    .collect();
        });
    }

    private static String key() {
        return ModelHost.find().storage().configuration().get(KEY);
    }
}
