package org.waggle.executor.reward.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VerdictLineTest {
    private static final VerdictLine YES_NO = new VerdictLine(new VerdictForm.YesNo(), 1);
    private static final VerdictLine GRADE = new VerdictLine(new VerdictForm.Grade(1, 10), 1);

    private static Reply reply(String text) {
        return Reply.of(text, false, 9);
    }

    @ParameterizedTest
    @CsvSource({
        "yes, 1",
        "'It adds up.\nYes.', 1",
        "'Yes at first sight.\r\n\r\n**NO**\r\n  ', 0",
        "'<think>yes\nno</think>Yes', 1"
    })
    void theLastLineCounts(String text, double score) {
        assertThat(YES_NO.scores(reply(text))).hasValue(new double[] {score});
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " \n ",
                "yes no",
                "yes, no",
                "yes,",
                "yes or no",
                "Verdict: yes",
                "yes\nThat is all.",
                "<think>yes</think>",
                "nope",
                "1",
                "是"
            })
    void whatIsNoVerdictAloneHasNoScore(String text) {
        assertThat(YES_NO.scores(reply(text))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "10, 1", "4, 0.3333333333333333", "04, 0.3333333333333333"})
    void gradesAreScaled(String text, double score) {
        assertThat(GRADE.scores(reply("Well.\n" + text))).hasValue(new double[] {score});
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "11", "-3", "7.5", "7/10", "7 8", "99999999999999999999", "٧", "yes"})
    void whatIsNoGradeInTheRangeHasNoScore(String text) {
        assertThat(GRADE.scores(reply(text))).isEmpty();
    }

    @Test
    void severalCompletionsHaveAVerdictEach() {
        VerdictLine three = new VerdictLine(new VerdictForm.Grade(0, 4), 3);
        assertThat(three.scores(reply("Reply 2 is best.\n1, 4,0"))).hasValue(new double[] {0.25, 1, 0});
        assertThat(three.scores(reply("1, 4"))).isEmpty();
        assertThat(three.scores(reply("1, 4, 0, 2"))).isEmpty();
        assertThat(three.scores(reply("1, 4, 5"))).isEmpty();
        assertThat(three.wanted()).contains("3 verdicts", "from 0 (worst) to 4 (best)");
    }

    @Test
    void aReplyThatWasCutOffDoesNotCountWhateverItEndsWith() {
        Reply cut = Reply.of("It says: yes", true, 9);
        assertThat(YES_NO.scores(new Reply("yes", cut.flaw()))).isEmpty();
        assertThat(YES_NO.objection(cut))
                .isEqualTo(
                        "Cannot read the judge's verdict: its reply was cut off after 9 tokens (sampling.max-tokens)");
    }

    @Test
    void whatIsWrongIsToldInOneShortLine() {
        assertThat(YES_NO.objection(reply("yes\nI can't say")))
                .isEqualTo(
                        "Cannot read the judge's verdict: its last line is 'I can't say' (must have only yes or no)");
        assertThat(GRADE.objection(reply("x".repeat(1 << 20))))
                .hasSizeLessThan(250)
                .endsWith("xxx' (must have only a whole number from 1 (worst) to 10 (best))");
    }

    @Test
    void aRangeOfGradesIsChecked() {
        assertThatThrownBy(() -> new VerdictForm.Grade(5, 5))
                .hasMessage("Invalid to: 5 (must be above from 5 and at most 1000)");
        assertThatThrownBy(() -> new VerdictForm.Grade(-1, 5)).hasMessage("Invalid from: -1 (must be >= 0)");
    }
}
