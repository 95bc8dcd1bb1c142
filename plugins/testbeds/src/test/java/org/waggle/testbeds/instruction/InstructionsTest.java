package org.waggle.testbeds.instruction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

class InstructionsTest {
    private static final Seed SEED = new Seed(4);
    private static final InstructionFollowing ALL_MET = new InstructionFollowing(false, UnfinishedReasoning.ZERO);

    private static Instructions task(int constraints, String letters, int maxLength) {
        return new Instructions(constraints, letters, maxLength, "{constraints}", 0, 1, 0.1);
    }

    @Test
    void answersAndDemonstrationsMeetAllConstraints() {
        for (Instructions task : new Instructions[] {task(5, "ab", 3), task(5, "abcdefgh", 8)}) {
            Set<Integer> counts = new HashSet<>();
            for (int i = 0; i < 300; i++) {
                Problem problem = task.problem(SEED, Split.TRAIN, i);
                counts.add(Constraint.of(problem).size());
                assertThat(Judged.by(ALL_MET, problem, problem.answer())).isEqualTo(1);
                assertThat(Judged.by(ALL_MET, problem, task.demonstration(problem, SEED.at(i))))
                        .isEqualTo(1);
            }
            assertThat(counts).containsExactlyInAnyOrder(1, 2, 3, 4, 5);
        }
    }

    @Test
    void aProblemIsDemonstratedInSeveralWays() {
        Instructions task = task(1, "abcdefgh", 8);
        Problem problem = task.problem(SEED, Split.TRAIN, 0);
        Set<String> replies = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            replies.add(task.demonstration(problem, new Seed(i)));
        }
        assertThat(replies).hasSizeGreaterThan(10);
    }

    @Test
    void settingsThatAskNothingAreRefused() {
        assertThatThrownBy(() -> task(6, "ab", 3)).hasMessage("Invalid constraints: 6 (must be from 1 to 5)");
        assertThatThrownBy(() -> task(1, "aa", 3))
                .hasMessage("Invalid letters: aa (must have at least 2 letters, without duplicates)");
        assertThatThrownBy(() -> task(1, "ab", 2)).hasMessage("Invalid max-length: 2 (must be from 3 to 99)");
    }
}
