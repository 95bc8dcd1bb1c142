package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;

class ColumnTest {
    private static double score(String value) {
        return Judged.by(new Column("weight"), new Problem("p1", "", "7", Map.of("weight", value)), "whatever");
    }

    @Test
    void theNumberOfTheProblemIsTheScore() {
        assertThat(score("-1.5")).isEqualTo(-1.5);
        assertThat(Judged.by(new Column("answer"), Judged.problem("7"), "8")).isEqualTo(7);
    }

    @Test
    void whatIsNoNumberIsRefused() {
        for (String value : new String[] {"", "heavy", "NaN", "1e999"}) {
            assertThatThrownBy(() -> score(value))
                    .isInstanceOf(RunException.class)
                    .hasMessage(
                            "Invalid weight: '%s' of problem p1 (must be a finite number: the reward column reads it)"
                                    .formatted(value));
        }
    }
}
