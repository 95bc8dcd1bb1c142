package org.waggle.driver.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WrittenColumnTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            answer string                                                                    | none
            answer string, answer_reason string                                              | answer
            answer string, prediction string, prediction_reason string                       | prediction
            answer string, prediction string                                                 | prediction
            answer string, prediction double                                                 | none
            answer string, answer_reason string, prediction string, prediction_reason string | prediction
            answer string, answer_reason string, prediction double, prediction_reason string | answer
            prediction double, prediction_reason string, prediction_text string              | prediction
            prediction string, answer string, answer_reason string                           | answer
            prediction string, answer_reason string, answer string                           | prediction
            """)
    void theColumnThatTransformWroteIsToldFromGivenOnes(String columns, String expected) {
        TableColumns table = TableColumns.of(StructType.fromDDL("question string, " + columns));

        assertThat(TrainedColumns.written(table).orElse("none")).isEqualTo(expected);
    }
}
