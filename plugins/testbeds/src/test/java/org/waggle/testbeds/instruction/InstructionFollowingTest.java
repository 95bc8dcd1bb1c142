package org.waggle.testbeds.instruction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

class InstructionFollowingTest {
    private static double score(boolean partialCredit, String constraints, String reply) {
        Problem problem = new Problem("p1", "", "", Map.of("constraints", constraints));
        return Judged.by(new InstructionFollowing(partialCredit, UnfinishedReasoning.ZERO), problem, reply);
    }

    @Test
    void eachKindOfConstraintIsMetOrNot() {
        assertThat(score(true, "starts-with ab", "abc")).isEqualTo(1);
        assertThat(score(true, "starts-with ab", "ba")).isZero();
        assertThat(score(true, "ends-with bc", "abc")).isEqualTo(1);
        assertThat(score(true, "ends-with bc", "ab")).isZero();
        assertThat(score(true, "contains b", "abc")).isEqualTo(1);
        assertThat(score(true, "contains b", "ac")).isZero();
        assertThat(score(true, "without b", "ac")).isEqualTo(1);
        assertThat(score(true, "without b", "abc")).isZero();
        assertThat(score(true, "length 2", " é😀\n")).isEqualTo(1);
        assertThat(score(true, "length 2", "abc")).isZero();
    }

    @Test
    void theScoreIsTheShareThatIsMet() {
        String four = "starts-with a\nends-with z\nlength 3\nwithout q";
        assertThat(score(true, four, "abc")).isEqualTo(3 / 4.0);
        assertThat(score(false, four, "abc")).isZero();
        assertThat(score(false, four, "abz")).isEqualTo(1);
    }

    @Test
    void thoughtsAreNotJudged() {
        assertThat(score(true, "length 1\nwithout b", "<think>b or a?</think> a"))
                .isEqualTo(1);
    }

    @Test
    void constraintsThatSayNothingAreRefused() {
        assertThatThrownBy(() -> score(true, "length 1\nrhymes", ""))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid constraints: 'rhymes' of problem p1 (must be lines such as starts-with a;"
                        + " known: starts-with, contains, ends-with, length, without)");
        assertThatThrownBy(() -> score(true, "", "")).hasMessageStartingWith("Invalid constraints: '' of problem p1");
    }

    @Test
    void aBlankAnswerMeetsNoConstraint() {
        assertThat(score(true, "without b", "")).isZero();
        assertThat(score(true, "without b", "<think>a</think> ")).isZero();
    }

    @Test
    void aLengthIsANumber() {
        assertThat(score(true, "length 03\nlength  3 ", "abc")).isEqualTo(1);
        for (String length : List.of("three", "-3", "2.5", "99999999999")) {
            assertThatThrownBy(() -> score(true, "length " + length, "abc"))
                    .isInstanceOf(RunException.class)
                    .hasMessage(
                            "Invalid constraints: 'length %s' of problem p1 (must be a count, such as length 5)",
                            length);
        }
    }
}
