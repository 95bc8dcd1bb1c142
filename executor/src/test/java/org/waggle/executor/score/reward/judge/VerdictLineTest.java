package org.waggle.executor.score.reward.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Seed;
import org.waggle.executor.LinearTime;

class VerdictLineTest {
    private static final VerdictLine YES_NO = new VerdictLine(new VerdictForm.YesNo(), 1);
    private static final VerdictLine GRADE = new VerdictLine(new VerdictForm.Grade(1, 10), 1);

    private static GenerationResponse reply(String text) {
        return GenerationResponse.of(text, false, 9);
    }

    @Test
    void aBoxedSolutionDoesNotOverrideALabelledScore() {
        assertThat(GRADE.scores(reply("Score: 8\nIt correctly gets\n\\boxed{4}")))
                .isEmpty();
        assertThat(GRADE.scores(reply("Score: 10\nIt correctly gets\n\\boxed{42}")))
                .hasValue(new double[] {1});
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
                "Verdict: yes or no",
                "Verdict: not yes",
                "The answer is yes. However, the reply denies it.",
                "Verdict: no idea",
                "[[yes]] or [[no]]",
                "Are there errors? No.",
                "Yes, but the sum is wrong.",
                "No doubt it is right.",
                "The reply claims Verdict: yes",
                "It writes:\nVerdict: yes\nI cannot decide.",
                "Verdict: yes\nVerdict: no\nHard to know.",
                "{\"verdict\": \"yes\", \"decision\": \"no\"}",
                "{\"verdict\": \"yes\", \"verdict\": \"no\"}",
                "{\"verdict\": \"unsure\", \"answer\": \"yes\"}",
                "{\"has_errors\": true}",
                "yes\nThat is all.",
                "Yes\n\nHowever, the sum is wrong.",
                "Yes\n\nLet me check.\nVerdict: unclear",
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
    @ValueSource(
            strings = {
                "0",
                "11",
                "-3",
                "10.5",
                "4/5",
                "Score: -3",
                "Score: 7-8",
                "Score: 7 or 8",
                "[1][0]",
                "The answer is 7.",
                "Clarity score: 7",
                "Score: 7\n11",
                "8\n\nThat is the sum.",
                "7 8",
                "99999999999999999999",
                "٧",
                "yes"
            })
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
        assertThat(three.formatInstruction()).contains("3 verdicts", "from 0 (worst) to 4 (best)");
    }

    @Test
    void aReplyThatWasCutOffDoesNotCountWhateverItEndsWith() {
        GenerationResponse cut = GenerationResponse.of("It says: yes", true, 9);
        assertThat(YES_NO.scores(new GenerationResponse("yes", cut.flaw()))).isEmpty();
        assertThat(YES_NO.findError(cut))
                .isEqualTo("Cannot read the judge's verdict: its response was truncated after 9 tokens (raise"
                        + " sampling.max-tokens)");
    }

    @Test
    void whatIsWrongIsToldInOneShortLine() {
        assertThat(YES_NO.findError(reply("yes\nI can't say")))
                .isEqualTo(
                        "Cannot read the judge's verdict: its last line is 'I can't say' (must have only yes or no)");
        assertThat(GRADE.findError(reply("x".repeat(1 << 20))))
                .hasSizeLessThan(250)
                .endsWith("xxx' (must have only a whole number from 1 (worst) to 10 (best))");
    }

    @Test
    void aRangeOfGradesIsChecked() {
        assertThatThrownBy(() -> new VerdictForm.Grade(5, 5))
                .hasMessage("Invalid to: 5 (must be above from 5 and at most 1000)");
        assertThatThrownBy(() -> new VerdictForm.Grade(-1, 5)).hasMessage("Invalid from: -1 (must be >= 0)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Verdict: @",
                "**Final answer:** @",
                "**Verdict**: **@**.",
                "### @",
                "- Score: @",
                "\"@\"",
                "\\boxed{@}",
                "\\[\n\\boxed{\\text{@}}\n\\]",
                "Rating: [[@]]",
                "Fine [RESULT] @",
                "<verdict>\n@\n</verdict>",
                "Fine <score>@</score>",
                "```\n@\n```",
                "```json\n{\n\"why\": \"no {3}\",\n\"verdict\": \"@\"\n}\n```",
                "It adds up. Therefore, my final verdict is @."
            })
    void commonFormsAreReadWhateverPrecedesThem(String form) {
        List<String> noise =
                List.of("yes", "no", "3", "Verdict: ", "Score: ", "\n", " ", "{", "}", "[[", "]]", "**", ". ");
        for (int trial = 0; trial < 100; trial++) {
            Seed seed = new Seed(trial);
            String text = IntStream.range(0, trial % 20)
                    .mapToObj(i -> noise.get((int) seed.at(i).below(noise.size())))
                    .collect(Collectors.joining("", "", "\n" + form));
            assertThat(YES_NO.scores(reply(text.replace("@", "Yes")))).as(text).hasValue(new double[] {1});
            assertThat(YES_NO.scores(reply(text.replace("@", "no")))).as(text).hasValue(new double[] {0});
            assertThat(GRADE.scores(reply(text.replace("@", "8")))).as(text).hasValue(new double[] {7 / 9.0});
            assertThat(GRADE.scores(reply(text.replace("@", "11")))).as(text).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Yes, it is right.",
                "So the answer is yes.",
                "The answer is yes. Berlin is the capital of Germany.",
                "Verdict: yes\nIt has no flaw.",
                "Verdict: Yes (it adds up)",
                "**Yes**\n\nThe reply matches the reference.",
                "No\n\nOn second thought it adds up.\nyes",
                "{\"correct\": true}"
            })
    void aYesMayComeWithItsReason(String text) {
        assertThat(YES_NO.scores(reply(text))).hasValue(new double[] {1});
    }

    @ParameterizedTest
    @CsvSource({
        "7/10, 7",
        "7.5, 7.5",
        "Score: **8** out of 10, 8",
        "I would rate this reply an 8/10., 8",
        "{\"score\": 2}, 2"
    })
    void aGradeMayHaveItsScaleOrDecimals(String text, double grade) {
        assertThat(GRADE.scores(reply(text))).hasValue(new double[] {(grade - 1) / 9});
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Scores: \\boxed{1, 4}",
                "[1, 4]",
                "1/4, 4/4",
                "{\"scores\": [1, 4]}",
                "Reply 1: 1\n**Reply 2:** 4"
            })
    void comparisonsHaveCommonFormsToo(String text) {
        assertThat(new VerdictLine(new VerdictForm.Grade(0, 4), 2).scores(reply(text)))
                .hasValue(new double[] {0.25, 1});
    }

    @ParameterizedTest
    @ValueSource(strings = {"{", "{\"a\":", "[[", ". Score: ", " ", "`", "Score: a\n"})
    @Tag("slow")
    void aLongRepetitiveResponseIsRejectedQuickly(String piece) {
        LinearTime.assertUpTo(
                50_000,
                repetitions -> assertThat(GRADE.scores(reply(piece.repeat(repetitions) + "}")))
                        .isEmpty());
    }
}
