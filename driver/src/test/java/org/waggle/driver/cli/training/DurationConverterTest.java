package org.waggle.driver.cli.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DurationConverterTest {
    @Test
    void timesAreReadAsSparkWritesThem() {
        assertThat(new DurationConverter().convert("20s")).isEqualTo(Duration.ofSeconds(20));
        assertThat(new DurationConverter().convert("2m")).isEqualTo(Duration.ofMinutes(2));
    }

    @Test
    void whatIsNoTimeIsRefused() {
        assertThatThrownBy(() -> new DurationConverter().convert("soon"))
                .hasMessage("'soon' (must be a duration such as 20s or 2m)");
    }
}
