package org.waggle.executor.score.reward.math;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ApfloatInterruptsTest {
    @Test
    void anInterruptedFirstComparisonFailsWithoutBreakingLaterOnes() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), NewJvm.class.getName())
                .redirectErrorStream(true)
                .start();

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
    }

    static final class NewJvm {
        private NewJvm() {}

        public static void main(String[] arguments) {
            MathExpression root = AnswerFinder.find("\\boxed{\\sqrt{8}}");
            MathExpression product = AnswerFinder.find("\\boxed{2\\sqrt{2}}");

            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> NumericComparison.equal(root, product))
                    .hasMessage("Cannot compare answers: interrupted");

            assertThat(Thread.interrupted()).isTrue();
            assertThat(NumericComparison.equal(root, product)).isTrue();
        }
    }
}
