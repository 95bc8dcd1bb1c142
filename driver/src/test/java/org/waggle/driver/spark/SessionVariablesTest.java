package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SessionVariablesTest {
    @Test
    void theTasksOfACommandGetTheVariablesOfItsSettings() {
        try (JavaSparkContext spark =
                SparkSessions.open("variables", "local[1]", Map.of(SessionVariables.PREFIX + "TOKEN", "a"))) {
            assertThat(spark.parallelize(List.of("TOKEN"))
                            .map(name -> new SessionVariables().variables().get(name))
                            .collect())
                    .containsExactly("a");
        }
    }
}
