package org.waggle.driver.report.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TrackedMetricsTest {
    private static final String WHOLE = "eval/held-out/field/answer/recall";
    private static final String CITY = "eval/held-out/field/home.city/precision";
    private static final Map<String, Double> NUMBERS =
            Map.of("reward/mean", 1.0, WHOLE, 1.0, CITY, 1.0, "eval/held-out/field/Alice/recall", 1.0);

    @Test
    void aFieldIsSentOnlyIfTheLabelsTypeDeclaresIt() {
        assertThat(new TrackedMetrics("").of(NUMBERS)).containsOnlyKeys("reward/mean", WHOLE);
        assertThat(new TrackedMetrics("string").of(NUMBERS)).containsOnlyKeys("reward/mean", WHOLE);
        assertThat(new TrackedMetrics("STRUCT<`home`: STRUCT<city: STRING>>").of(NUMBERS))
                .containsOnlyKeys("reward/mean", WHOLE, CITY);
    }
}
