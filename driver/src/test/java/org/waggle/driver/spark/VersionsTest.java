package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionsTest {
    @ParameterizedTest
    @CsvSource({
        "3.5.0,2.12.18,17",
        "3.5.5-amzn-0,2.12.18,17",
        "4.0.0,2.13.16,17",
        "4.2.0,2.13.18,25",
        "4.3.1,2.13.18,21"
    })
    void supportedVersionsPass(String spark, String scala, int java) {
        assertThat(new Versions(spark, scala, java).problem()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3.4.4,2.12.17", "3.5.1,2.13.8", "4.4.0,2.13.18", "4.10.0,2.13.18", "5.0.0,2.13.18"})
    void anUnsupportedSparkIsNamed(String spark, String scala) {
        assertThat(new Versions(spark, scala, 17).problem())
                .contains("Cannot run on Spark %s with Scala %s: use Spark 3.5 with Scala 2.12, or Spark 4.0 to 4.3"
                        .formatted(spark, scala));
    }

    @ParameterizedTest
    @CsvSource({"3.5.1,2.12.18,21,17", "4.1.1,2.13.17,25,17 or 21", "4.3.0,2.13.18,26,'17, 21 or 25'"})
    void anUnsupportedJavaIsNamed(String spark, String scala, int java, String required) {
        assertThat(new Versions(spark, scala, java).problem())
                .contains("Cannot run on Java %d with Spark %s: set JAVA_HOME to Java %s"
                        .formatted(java, spark, required));
    }
}
