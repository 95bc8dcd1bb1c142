package org.waggle.executor.score.reward.math;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

class BoundsAndHedgesTest {
    private static double score(String completion) {
        return Judged.by(new MathAnswer(UnfinishedReasoning.ZERO), Judged.problem("12"), completion);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "It is less than 12.",
                "It cannot be 12.",
                "The answer is more than 12",
                "The answer is at least 12.",
                "At most 12",
                "It's just under $12.",
                "It can't possibly be 12",
                "It does not equal 12.",
                "She has fewer than 12 apples.",
                "It is greater than or equal to $12$.",
                "The answer is > 12",
                "The answer is ≠ 12",
                "The answer is 12 or more.",
                "The answer is 12 or more, I think.",
                "The answer is **12 or fewer**",
                "There are 12 or more apples.",
                "It is 12 apples or more.",
                "The answer is 12 at most.",
                "Answer: $12 and up",
                "\\boxed{12\\text{ or more}}",
                "12 is not the answer.",
                "It is neither 11 nor 12.",
                "The answer is not \\boxed{12}.",
                "It is less than $\\boxed{12}$",
                "\\boxed{less than 12}",
                "\\boxed{\\text{more than } 12}",
                "\\boxed{<12}",
                "It is between 10 and 12.",
                "<answer>no more than 12</answer>",
                "#### more than 12"
            })
    void aBoundOrDenialIsNoAnswer(String completion) {
        assertThat(score(completion)).isEqualTo(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\\boxed{10} \\boxed{11} \\boxed{12}",
                "\\boxed{11}\\boxed{12}",
                "\\boxed{11} \\boxed{12} \\boxed{12}",
                "It may be \\boxed{11}, or perhaps \\boxed{12}.",
                "$$\\boxed{11}$$\n\n$$\\boxed{12}$$",
                "- \\boxed{11}\n- \\boxed{12}",
                "Either \\boxed{11} apples or \\boxed{12} apples.",
                "It is \\boxed{11}. It could also be \\boxed{12}.",
                "\\boxed{11} (or \\boxed{12})",
                "\\boxed{11}. Alternatively, \\boxed{12}.",
                "It is 11 or maybe 12.",
                "Maybe 11, maybe 12.",
                "The answer is 12, or possibly 13."
            })
    void alternativesAreNoAnswer(String completion) {
        assertThat(score(completion)).isEqualTo(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "That is less than 20, so it is 12.",
                "It is 12, which is less than 20.",
                "She needs at least 12 buses.",
                "She needs 12 or more buses.",
                "The answer is 12 because at least one is left.",
                "The answer is 12 or more precisely a dozen.",
                "She has 12 more than Tom.",
                "So x must be greater than \\boxed{12}.",
                "It is \\boxed{12}, not \\boxed{11}.",
                "First \\boxed{11}. Wait, that is wrong. \\boxed{12}",
                "\\boxed{11} is wrong. It is 12.",
                "\\boxed{12}\n\\boxed{12}",
                "\\boxed{24/2} \\boxed{12.0}",
                "Each has \\boxed{4}, so three have \\boxed{12}.",
                "With 3 boxes there could be 12.",
                "It takes 720 minutes, or 12 hours.",
                "So we get 2 * 3! = 12",
                "The number of those who did not: 12",
                "The number who can't is 12."
            })
    void anAnswerBesideABoundACorrectionOrItselfCounts(String completion) {
        assertThat(score(completion)).isEqualTo(1);
    }
}
