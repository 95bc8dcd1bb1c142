package org.waggle.executor.score.reward.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.score.reward.Numeric;
import org.waggle.executor.score.reward.math.MathAnswer;

class NumberWordsTest {
    private static final MathAnswer MATH = new MathAnswer(UnfinishedReasoning.ZERO);
    private static final Numeric NUMERIC = new Numeric(0, false, Numeric.Reading.LAST, UnfinishedReasoning.ZERO);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | 7  | Seven.
            1 | 17 | **Seventeen**
            1 | 1  | One.
            1 | 3  | There are three apples.
            1 | 7  | We add 3 and 4. The answer is seven.
            0 | 4  | We add 3 and 4. The answer is seven.
            0 | 7  | Seventeen.
            0 | 1  | One cannot tell.
            0 | 1  | The answer is one of them.
            0 | 2  | The two sides differ.
            0 | 2  | There are two thirds.
            0 | 2  | There are two less.
            0 | 20 | Twenty-one.
            0 | 7  | Not seven.
            0 | 7  | Seven or eight.
            """)
    void aNumberWordCountsOnlyAsTheWholeAnswer(int expected, String truth, String text) {
        Problem problem = new Problem("p", "How many?", truth, Map.of());
        Completion reply = Examples.completion(0, text);

        assertThat(MATH.score(problem, reply)).isEqualTo(expected);
        assertThat(NUMERIC.score(problem, reply)).isEqualTo(expected);
    }

    @Test
    void aGroundTruthMayBeTheWordItself() {
        assertThat(MATH.score(new Problem("p", "Spell 7.", "seven", Map.of()), Examples.completion(0, "Seven.")))
                .isEqualTo(1);
    }
}
