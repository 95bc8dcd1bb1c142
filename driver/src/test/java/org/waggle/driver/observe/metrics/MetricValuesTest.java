package org.waggle.driver.observe.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetricValuesTest {
    @Test
    void theValuesAreAnUnmodifiableCopyInTheGivenOrder() {
        Map<String, Double> given = new LinkedHashMap<>();
        given.put("loss", Double.NaN);
        given.put("entropy", -0.0);
        Map<String, Double> values = new MetricValues(given);

        assertThat(values).containsExactlyEntriesOf(given).hasSameHashCodeAs(given);
        assertThat(values.get("reward")).isNull();
        given.clear();
        assertThat(values.keySet()).containsExactly("loss", "entropy");
        assertThatThrownBy(values::clear)
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessage("remove");
    }

    @Test
    void stepsShareTheirNames() {
        Map<String, Double> first = new MetricValues(Map.of(String.join("/", "reward", "mean"), 1.0));
        Map<String, Double> second = new MetricValues(Map.of(String.join("/", "reward", "mean"), 2.0));

        assertThat(second).containsEntry("reward/mean", 2.0);
        assertThat(second.keySet().iterator().next())
                .isSameAs(first.keySet().iterator().next());
    }
}
