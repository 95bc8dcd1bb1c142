package org.waggle.driver.dataset.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.ValidatedRows;

class HeldOutOverlapTest {
    private static Row row(String prompt, String answer, boolean heldOut) {
        return withSchema(ValidatedRows.problem(new Problem("id", prompt, answer, Map.of()), heldOut, 1));
    }

    private static Row withSchema(Row row) {
        Object[] values = new Object[row.length()];
        for (int i = 0; i < values.length; i++) {
            values[i] = row.get(i);
        }
        return new GenericRowWithSchema(values, ValidatedRows.SCHEMA);
    }

    @Test
    void repeatsStayAndTrainingRowsWithAHeldOutQuestionGo() {
        HeldOutOverlap overlap = new HeldOutOverlap();
        List<Row> sorted = List.of(
                withSchema(ValidatedRows.counted(RowStatus.TOO_LONG)),
                row("a", "1", true),
                row("a", "1", true),
                row("a", "1", false),
                row("a", "2", false),
                row("b", "1", false),
                row("b", "1", false),
                row("b", "2", false));

        assertThat(sorted.stream().map(overlap::status))
                .containsExactly(
                        RowStatus.TOO_LONG,
                        RowStatus.HELD_OUT,
                        RowStatus.HELD_OUT,
                        RowStatus.IN_HELD_OUT,
                        RowStatus.IN_HELD_OUT,
                        RowStatus.TRAIN,
                        RowStatus.TRAIN,
                        RowStatus.TRAIN);
    }
}
