package org.waggle.testbeds.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;

class ToolCallsTest {
    private static final String A = "{'name': 'a', 'parameters': {'x': 1, 'y': 'b'}}";
    private static final String C = "{'name': 'c', 'parameters': {}}";
    private static final ToolCalls CALLS = new ToolCalls(0, 0, true, false, UnfinishedReasoning.ZERO);
    private static final ToolCalls FORM = new ToolCalls(1, 1, true, false, UnfinishedReasoning.ZERO);

    private static double score(ToolCalls reward, String answer, String reply) {
        return score(reward, answer, reply, Examples.CONTEXT);
    }

    /** JSON is written with ' for ". */
    private static double score(ToolCalls reward, String answer, String reply, StepContext context) {
        Problem problem = new Problem("p1", "", answer.replace('\'', '"'), Map.of());
        return reward.score(Examples.group(problem, reply.replace('\'', '"')), context)
                .values()[0];
    }

    private static String tagged(String... calls) {
        return "<tool_call>\n" + String.join("\n", calls) + "\n</tool_call>";
    }

    @Test
    void aCallEarnsByToolNamesAndValues() {
        // Of 1 + (1 + 2) = 4 there is 1 for the tool, 1 for the names and 1 for each value.
        assertThat(score(CALLS, A, tagged(A))).isEqualTo(1);
        assertThat(score(CALLS, A, tagged("{'name': 'a', 'parameters': {'x': 1, 'y': 'z'}}")))
                .isEqualTo(3 / 4.0);
        // One of the three names x, y and z is common; its value is wrong, since 1 isn't "1".
        assertThat(score(CALLS, A, tagged("{'name': 'a', 'parameters': {'x': '1', 'z': 'b'}}")))
                .isCloseTo((1 + 1 / 3.0) / 4, within(1e-12));
        // 1.0 is 1.
        assertThat(score(CALLS, A, tagged("{'name': 'a', 'parameters': {'x': 1.0}}")))
                .isEqualTo((1 + 0.5 + 1) / 4);
    }

    @Test
    void valuesOfAnotherToolEarnNothing() {
        assertThat(score(CALLS, A, tagged("{'name': 'b', 'parameters': {'x': 1, 'y': 'b'}}")))
                .isZero();
    }

    @Test
    void eachCallIsTakenOnceWhateverTheirOrder() {
        // Of 1 + 3 + 1 = 5.
        assertThat(score(CALLS, tagged(A, C), tagged(C, A))).isEqualTo(1);
        // Names: 1 of 3 (c is missing, a is there once too often); then 3 for the first a.
        assertThat(score(CALLS, tagged(A, C), tagged(A, A))).isCloseTo((1 / 3.0 + 3) / 5, within(1e-12));
        // A call too many costs only in the names: 1 of 2.
        assertThat(score(CALLS, A, tagged(A, C))).isEqualTo((0.5 + 3) / 4);
        // Wanted twice, called once: 1 of 2 names, and 3 of 6.
        assertThat(score(CALLS, tagged(A, A), tagged(A))).isEqualTo((0.5 + 3) / 7);
    }

    @Test
    void whatIsNoCallInTagsEarnsNothing() {
        assertThat(score(CALLS, A, A)).isZero();
        assertThat(score(CALLS, A, "<tool_call>" + A)).isZero();
        assertThat(score(CALLS, A, tagged(A, "and so on"))).isZero();
        assertThat(score(CALLS, A, tagged("{'name': 'a'}"))).isZero();
        assertThat(score(CALLS, A, tagged())).isZero();
        assertThat(score(CALLS, A, tagged("[".repeat(100_000)))).isZero();
    }

    @Test
    void listsArgumentsAndSeveralTagsAreReadToo() {
        assertThat(score(CALLS, "[" + A + "," + C + "]", tagged(A) + tagged("[" + C + "]")))
                .isEqualTo(1);
        assertThat(score(CALLS, A.replace("parameters", "arguments"), tagged(A)))
                .isEqualTo(1);
    }

    @Test
    void theFormIsThatOfTheAnswer() {
        assertThat(score(FORM, A, tagged("nonsense"))).isEqualTo(1);
        assertThat(score(FORM, A, "Sure! " + tagged(A))).isZero();
        String both = tagged(A) + "<response>Done.</response>";
        assertThat(score(FORM, both, both)).isEqualTo(1);
        assertThat(score(FORM, both, tagged(A))).isZero();
        ToolCalls thinking = new ToolCalls(1, 1, true, true, UnfinishedReasoning.ZERO);
        assertThat(score(thinking, A, tagged(A))).isZero();
        assertThat(score(thinking, A, "<think>a?</think>" + tagged(A))).isEqualTo(1);
    }

    @Test
    void reasoningCostsNoFormat() {
        assertThat(score(FORM, A, "<think>Not <tool_call>c</tool_call>.</think>\n" + tagged(A)))
                .isEqualTo(1);
        assertThat(score(FORM, A, "<think>a?</think>Sure! " + tagged(A))).isZero();
    }

    @Test
    void withToolsInTheRowAModelWritesItsOwnSyntax() {
        String schema = "{'properties': {'x': {'type': 'integer'}, 'y': {'type': 'string'}}}".replace('\'', '"');
        String llama = A.replace('\'', '"');
        Problem plain = new Problem("p1", "Call a.", llama, Map.of());
        Chat chat = Chats.withTools(Chats.of(plain), List.of(Chats.toolSchema("a", "", schema)));
        String qwen = "<think>a?</think><tool_call><function=a><parameter=x>1</parameter><parameter=y>b</parameter>"
                + "</function></tool_call>";
        Group group = Examples.group(new Problem("p1", "Call a.", chat, llama, Map.of()), llama, qwen, "No.");
        // The model's parser found a call that the text does not show, and none in another model's syntax.
        List<Completion> sampled = List.of(
                Examples.completion(0, "a{}").with(Completion.WITH_CALLS, tagged(llama)),
                Examples.completion(1, llama).with(Completion.WITH_CALLS, ""));

        for (ToolCalls reward : List.of(FORM, CALLS)) {
            assertThat(reward.score(group, Examples.CONTEXT).values()).containsExactly(1, 1, 0);
            assertThat(reward.score(group.with(sampled), Examples.CONTEXT).values())
                    .containsExactly(1, 0);
        }
    }

    @Test
    void parallelCallsMayHaveTheirOwnTagsUnlessTheAnswerHasOneBlock() {
        String separate = tagged(A) + "\n" + tagged(C);
        assertThat(score(FORM, "[" + A + "," + C + "]", separate)).isEqualTo(1);
        assertThat(score(FORM, separate, separate)).isEqualTo(1);
        assertThat(score(FORM, separate, tagged(A) + " and " + tagged(C))).isZero();
        assertThat(score(FORM, tagged(A, C), separate)).isZero();
    }

    @Test
    void withoutACallToMakeTheFormDecides() {
        assertThat(score(CALLS, "<response>No.</response>", "<response>I can't.</response>"))
                .isEqualTo(1);
        assertThat(score(CALLS, "<response>No.</response>", tagged(A))).isZero();
        assertThat(score(CALLS, "[]", tagged(A))).isZero();
    }

    @Test
    void theScoreMovesFromFormToCalls() {
        ToolCalls reward = new ToolCalls(0.5, 0.1, true, false, UnfinishedReasoning.ZERO);
        String formed = tagged("{'name': 'b', 'parameters': {}}");
        // Steps 1 and 3 of 4: nothing and half of the phase are over.
        assertThat(score(reward, A, formed, new StepContext(1, 4, new Seed(1)))).isEqualTo(0.5);
        assertThat(score(reward, A, formed, new StepContext(3, 4, new Seed(1)))).isCloseTo(0.3, within(1e-12));
        assertThat(score(reward, A, tagged(A), new StepContext(3, 4, new Seed(1))))
                .isCloseTo(1, within(1e-12));
    }

    @Test
    void withoutPartialCreditAllCallsMustBeRight() {
        ToolCalls coarse = new ToolCalls(0, 0, false, false, UnfinishedReasoning.ZERO);
        assertThat(score(coarse, A, tagged(A))).isEqualTo(1);
        assertThat(score(coarse, A, tagged(A, C))).isZero();
    }

    @Test
    void sharesAndAnswersThatMeanNothingAreRefused() {
        assertThatThrownBy(() -> new ToolCalls(1.5, 0, true, false, UnfinishedReasoning.ZERO))
                .hasMessage("Invalid first-form-share: 1.5 (must be in [0, 1])");
        assertThatThrownBy(() -> new ToolCalls(0, -1, true, false, UnfinishedReasoning.ZERO))
                .hasMessage("Invalid last-form-share: -1.0 (must be in [0, 1])");
        assertThatThrownBy(() -> score(CALLS, "42", tagged(A)))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith("Invalid answer: '42' of problem p1 (must have calls such as {\"name\":");
    }
}
