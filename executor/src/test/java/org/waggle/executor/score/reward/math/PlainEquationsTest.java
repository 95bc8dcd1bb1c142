package org.waggle.executor.score.reward.math;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

/** Equations without LaTeX delimiters are compared whole, and not by their right-hand sides. */
class PlainEquationsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x+y=0 or x-y+2=0  | \\boxed{x-y+2=0 \\text{ or } x+y=0}  | 1
            x+y=0 or x-y+2=0  | So x+y=0 or x-y+2=0.                 | 1
            x+y=0 or x-y+2=0  | \\boxed{0}                           | 0
            x+y=0 or x-y+2=0  | \\boxed{x=0}                         | 0
            x+y=0 or x-y+2=0  | So 3x+y=0 or x-7y+9=0                | 0
            x=3 or 3x+4y=5    | \\boxed{3x+4y=5 \\text{ or } x=3}    | 1
            x=3 or 3x+4y=5    | The answer is 3x+4y=5 or x=3.        | 1
            x=3 or 3x+4y=5    | So x=3 or 3x+4y=5.                   | 1
            x=3 or 3x+4y=5    | x=3 or 7x-y=5                        | 0
            x=2 or x=1        | \\boxed{1, 2}                        | 1
            2x-5y+7=0         | The line is 2x - 5y + 7 = 0.         | 1
            2x-5y+7=0         | The line is 2x - 5y + 8 = 0.         | 0
            2x-5y=7           | The line is 2x - 5y = 7.             | 1
            x-3=0 or 3x+4y=5  | \\boxed{3x+4y=5, x-3=0}              | 1
            5                 | So x + 2x = 15 and x = 5.            | 1
            7                 | Therefore x + y = 7.                 | 1
            0                 | Therefore a + b = 0.                 | 1
            1200              | Therefore 2x + y = 1,200.            | 1
            5000000           | Together 2x + y = 5 million.         | 1
            8                 | It is 5 m + 3 m = 8 m long.          | 1
            """)
    void anEquationIsComparedWhole(String groundTruth, String completion, double score) {
        assertThat(Judged.by(new MathAnswer(UnfinishedReasoning.ZERO), Judged.problem(groundTruth), completion))
                .isEqualTo(score);
    }
}
