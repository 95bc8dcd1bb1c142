package org.waggle.executor.score.reward.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.CompletionReward;
import org.waggle.common.spi.Reward;
import org.waggle.executor.Examples;

class JavaRewardTest {
    /** Its constructor asks for something. */
    public record Demanding(double score) implements CompletionReward {
        @Override
        public double score(Problem problem, Completion completion) {
            return score;
        }
    }

    @Test
    void aClassIsAskedByItsName() {
        JavaReward reward = new JavaReward(OwnReward.class.getName());
        assertThat(reward.score(Examples.group(Examples.PROBLEM, "2", "3"), Examples.CONTEXT)
                        .values())
                .containsExactly(1, 0);
    }

    @Test
    void aClassThatIsMissingOrOfAnotherTypeIsRefused() {
        assertThatThrownBy(() -> new JavaReward("com.example.None"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid class-name: com.example.None (class not found: add its jar with --jars)");
        assertThatThrownBy(() -> new JavaReward("java.lang.String"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid class-name: java.lang.String"
                        + " (must implement org.waggle.common.spi.Reward or CompletionReward)");
        String demanding = Demanding.class.getName();
        assertThatThrownBy(() -> new JavaReward(demanding))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("Invalid class-name: " + demanding
                        + " (must be public, with a public constructor without arguments)");
    }

    /** Overrides the defaults of a reward. */
    public record Particular() implements CompletionReward {
        @Override
        public double score(Problem problem, Completion completion) {
            return 0;
        }

        @Override
        public Kind kind() {
            return Kind.LEARNED_SCORE;
        }

        @Override
        public boolean hasTimeLimit() {
            return false;
        }

        @Override
        public boolean takesSourceColumns() {
            return true;
        }

        @Override
        public void validate(Problem problem) {
            throw RunException.input("Missing value: rubric");
        }
    }

    @Test
    void aNamedClassBehavesAsItWouldIfItWereRegistered() {
        JavaReward reward = new JavaReward(Particular.class.getName());

        assertThat(reward.kind()).isEqualTo(Reward.Kind.LEARNED_SCORE);
        assertThat(reward.hasTimeLimit()).isFalse();
        assertThat(reward.takesSourceColumns()).isTrue();
        assertThatThrownBy(() -> reward.validate(Examples.PROBLEM)).hasMessage("Missing value: rubric");
    }
}
