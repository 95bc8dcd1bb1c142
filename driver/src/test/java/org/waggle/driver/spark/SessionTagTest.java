package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SessionTagTest {
    @Test
    void taggingATaskChangesNeitherItsPropertiesNorTheNextTask() {
        SparkSession session = SparkSessions.sql("tags", "local[1]", Map.of());
        try {
            JavaSparkContext spark = JavaSparkContext.fromSparkContext(session.sparkContext());
            spark.setLocalProperty(SessionTag.PROPERTY, "job");

            List<List<String>> tagsAndProperties = spark.parallelize(List.of(true, false), 2)
                    .map(tagged -> {
                        if (tagged) {
                            new SessionTag("task").applyToTask();
                        }
                        return List.of(
                                SessionTag.ofCaller().orElseThrow().id(),
                                TaskContext.get().getLocalProperty(SessionTag.PROPERTY));
                    })
                    .collect();

            assertThat(tagsAndProperties).containsExactly(List.of("task", "job"), List.of("job", "job"));
        } finally {
            session.stop();
        }
    }
}
