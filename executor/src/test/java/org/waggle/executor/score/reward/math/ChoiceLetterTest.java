package org.waggle.executor.score.reward.math;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

class ChoiceLetterTest {
    private static List<String> accepted(String text) {
        return Stream.of("ABCDEFGHIJ".split(""))
                .filter(letter ->
                        Judged.by(new MathAnswer(UnfinishedReasoning.ZERO), Judged.problem(letter), text) == 1)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s",
                "%s. Lisbon",
                "%s. A small dog",
                "%s) 42",
                "**(%s)** 42\n\nThat is 6 times 7.",
                "Answer: %s. 42",
                "The correct answer is **%s. Lisbon**.",
                "The answer is %s because I added 3 and 4.",
                "The answer is %s. Many pick the 2nd one.",
                "The answer is $\\text{%s}$, since 3 + 4 = 7.",
                "3 + 4 = 7, so the correct option is %s.",
                "Answer: %s, not B",
                "Answer: A\nThat was a mistake.\nAnswer: %s",
                "Answer: %s\nA tempting wrong answer is C.",
                "A. 3 is too small.\nB. 4 is even.\n\nAnswer: %s",
                "So $\\boxed{x \\ll E}$.\n\n**Answer: %s**",
                "\\boxed{\\textbf{(%s) }\\frac{1}{2}}",
                "The answer is A. No, wait: \\boxed{%s. 42}",
                "<think>Answer: A</think><answer>%s. 42</answer>"
            })
    void onlyTheStatedLetterIsAccepted(String form) {
        for (String letter : "ABCDEFGHIJ".split("")) {
            assertThat(accepted(form.formatted(letter))).containsExactly(letter);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "The answer is A or B",
                "Answer: A, B",
                "Answer: A, B and C",
                "Answer: A. B. C. D.",
                "Answer: A. Oslo or B. Lisbon",
                "Answer: (A) Oslo (B) Lisbon",
                "The answer is A, or maybe C.",
                "A. Oslo\nB. Lisbon\nC. Rome",
                "A. Oslo is too far north, so it is C.",
                "\\boxed{A. 1} \\boxed{B. 2}",
                "It is not \\boxed{B. 2}",
                "The answer is not B.",
                "The answer is A + B.",
                "Answer: I have no idea",
                "A dog barks."
            })
    void hedgesDenialsAndWordsNameNoChoice(String text) {
        assertThat(accepted(text)).isEmpty();
    }
}
