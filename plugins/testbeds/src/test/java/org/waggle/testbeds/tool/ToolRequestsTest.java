package org.waggle.testbeds.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;

class ToolRequestsTest {
    private static final Seed SEED = new Seed(4);

    private static Set<String> calls(ToolRequests task, Split split) {
        Set<String> calls = new HashSet<>();
        for (int i = 0; i < 400; i++) {
            SyntheticCall.ofCompletion(task.problem(SEED, split, i).answer())
                    .orElseThrow()
                    .forEach(call -> calls.add(call.json()));
        }
        return calls;
    }

    @Test
    void everyRequestIsAnsweredRightByItsOwnAnswerAndByNoOther() {
        ToolRequests task = new ToolRequests(3, "{request}", 0, 1, 0.1);
        Problem before = task.problem(SEED, Split.TRAIN, 400);
        for (int i = 0; i < 400; i++) {
            Problem problem = task.problem(SEED, Split.TRAIN, i);
            double[] scores = new ToolCalls(0.5, 0, true, false, UnfinishedReasoning.ZERO)
                    .score(Examples.group(problem, problem.answer(), before.answer()), Examples.CONTEXT)
                    .values();
            assertThat(scores[0]).isEqualTo(1);
            assertThat(scores[1] == 1).isEqualTo(problem.id().equals(before.id()));
            before = problem;
        }
    }

    @Test
    void heldOutRequestsAreMadeOfCallsThatAreNeverTrainedOn() {
        ToolRequests task = new ToolRequests(2, "{request}", 0, 400, 0.2);
        Set<String> heldOut = calls(task, Split.HELD_OUT);
        assertThat(heldOut).hasSizeGreaterThan(50).doesNotContainAnyElementsOf(calls(task, Split.TRAIN));
    }

    @Test
    void anImperfectTeacherAnswersAnotherRequest() {
        Problem problem = new ToolRequests(1, "{request}", 0, 1, 0.1).problem(SEED, Split.TRAIN, 0);
        assertThat(new ToolRequests(1, "{request}", 0, 1, 0.1).demonstration(problem, SEED))
                .isEqualTo(problem.answer());
        assertThat(new ToolRequests(1, "{request}", 1, 1, 0.1).demonstration(problem, SEED))
                .startsWith("<tool_call>")
                .isNotEqualTo(problem.answer());
    }

    @Test
    void thePromptListsTheTools() {
        assertThat(new ToolRequests(1, "{tools}\n{request}", 0, 1, 0.1)
                        .problem(SEED, Split.TRAIN, 0)
                        .prompt())
                .contains(
                        "timer(minutes: 1 to 60)\nlight(room: attic | bath | hall | kitchen | study, on: false | true)\n");
    }

    @Test
    void settingsThatAskNothingAreRefused() {
        assertThatThrownBy(() -> new ToolRequests(0, "{request}", 0, 1, 0.1))
                .hasMessage("Invalid calls: 0 (must be from 1 to 8)");
        assertThatThrownBy(() -> new ToolRequests(1, "?", 0, 1, 0.1))
                .hasMessage("Invalid prompt: ? (must contain {request})");
        assertThatThrownBy(() -> new ToolRequests(1, "{request}", 2, 1, 0.1))
                .hasMessage("Invalid demonstration-noise: 2.0 (must be in [0, 1])");
        assertThatThrownBy(() -> new ToolRequests(1, "{request}", 0, -1, 0.1))
                .hasMessage("Invalid held-out: -1 (must be >= 0)");
        assertThatThrownBy(() -> new ToolRequests(1, "{request}", 0, 1, 0.6))
                .hasMessage("Invalid held-out-share: 0.6 (must be in (0, 0.5])");
    }
}
