package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.function.Supplier;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class StageBarsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBarIsAsBeforeOnceTheLastRunHasEndedEvenByAFailure(boolean isShown) {
        try (JavaSparkContext spark = SparkSessions.open(
                "bars", "local[1]", Map.of("spark.ui.showConsoleProgress", String.valueOf(isShown)))) {
            Supplier<Boolean> hasBar = () -> spark.sc().progressBar().isDefined();
            Supplier<Boolean> failing = () -> {
                assertThat(StageBars.hiddenDuring(spark.sc(), hasBar)).isFalse();
                assertThat(hasBar.get()).isFalse();
                throw new IllegalStateException("failed");
            };

            assertThatThrownBy(() -> StageBars.hiddenDuring(spark.sc(), failing))
                    .hasMessage("failed");

            assertThat(hasBar.get()).isEqualTo(isShown);
        }
    }
}
