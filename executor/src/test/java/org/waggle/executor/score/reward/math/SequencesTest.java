package org.waggle.executor.score.reward.math;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;

class SequencesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '~', textBlock = """
            Sort 9, 2 and 5. ~ 2, 5, 9 ~ It is 2, 5, 9. ~ 9, 2, 5
            Which of 9, 2, 5 are odd? ~ 5, 9 ~ 9, 5 ~ 9
            Factor 12. ~ 2, 2, 3 ~ 3, 2, 2 ~ 2, 3
            Divide 17 by 3. ~ 5 remainder 2 ~ It is 5 remainder 2. ~ 2 remainder 5
            How long? ~ 3 hours 20 minutes ~ 3 hours and 20 minutes ~ 20 hours 3 minutes
            """)
    void repeatsCountAndSoDoesAnOrderThatIsAskedFor(String question, String reference, String right, String wrong) {
        Problem problem = new Problem("p", question, reference, Map.of());
        MathAnswer math = new MathAnswer(UnfinishedReasoning.ZERO);

        assertThat(math.score(problem, Examples.completion(0, right))).isEqualTo(1);
        assertThat(math.score(problem, Examples.completion(0, wrong))).isZero();
    }
}
