package org.waggle.research.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Chat;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.recipe.TaskRecipe;
import org.waggle.common.spi.Task;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.task.Addition;
import org.waggle.executor.rollout.inference.Prompting;
import org.waggle.executor.score.reward.judge.JudgeReasoning;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.VerdictForm;
import org.waggle.research.Specs;

class JudgementsTest {
    private static final Task SUMS = new Addition(1, 9, 18, "{a}+{b}=", 9, 0);
    private static final Seed SEED = new Seed(7);

    private static JudgeReward judge(VerdictForm verdict, boolean compares, boolean criteria) {
        return new JudgeReward(
                "judge",
                "?",
                "",
                Map.of(),
                JsonNodeFactory.instance.objectNode(),
                9,
                0,
                1,
                verdict,
                compares,
                criteria,
                "",
                1,
                new SamplingSettings(0, 0, 1, 0, 0, 9, List.of()),
                false,
                "{prompt}{completion}{question}" + (criteria ? "{criteria}" : ""),
                criteria ? "{prompt}!" : "",
                Prompting.AUTO,
                Map.of(),
                Precision.FLOAT32,
                1,
                JudgeReasoning.BRIEF,
                Quantization.AUTO,
                SlotPlanner.AUTO,
                true);
    }

    @Test
    void theAnswerIsWhetherTheReplyThatIsShownIsRight() {
        Task judgements = new Judgements(judge(new VerdictForm.YesNo(), false, false), SUMS, 0);
        Map<String, Integer> verdicts = new HashMap<>();
        for (int index = 0; index < 200; index++) {
            Problem asked = judgements.problem(SEED, Split.TRAIN, index);
            String[] sum = asked.prompt().split("[+=?]");
            boolean isRight = Integer.parseInt(sum[0]) + Integer.parseInt(sum[1]) == Integer.parseInt(sum[2]);
            assertThat(asked.answer()).as(asked.prompt()).isEqualTo(isRight ? "yes" : "no");
            assertThat(judgements.demonstration(asked, SEED)).isEqualTo(asked.answer());
            verdicts.merge(asked.answer(), 1, Integer::sum);
        }
        assertThat(verdicts.get("yes")).isBetween(70, 130);
    }

    @Test
    void someQuestionsShowOnlyABeginningWhichIsWrong() {
        Task judgements = new Judgements(judge(new VerdictForm.YesNo(), false, false), SUMS, 1);
        for (int index = 0; index < 50; index++) {
            Problem asked = judgements.problem(SEED, Split.TRAIN, index);
            assertThat(asked.answer()).isEqualTo("no");
            assertThat(asked.prompt()).matches("\\d\\+\\d=\\d?[?]");
        }
    }

    @Test
    void pairsAreShownInBothOrdersWithAVerdictForEach() {
        Task judgements = new Judgements(judge(new VerdictForm.Grade(1, 10), true, false), SUMS, 1);
        Set<String> verdicts = new TreeSet<>();
        for (int index = 0; index < 20; index++) {
            Problem asked = judgements.problem(SEED, Split.TRAIN, index);
            String sum = SUMS.problem(SEED, Split.TRAIN, index).answer();
            int right = asked.answer().startsWith("10") ? 1 : 2;
            assertThat(asked.prompt()).contains("Reply %d:\n%s".formatted(right, sum));
            verdicts.add(asked.answer());
        }
        assertThat(verdicts).containsExactly("1, 10", "10, 1");
    }

    @ParameterizedTest
    @CsvSource({"'Add the tens. Then the ones.', 'Add the tens.'", "'3+4=7\n7+2=9', 3+4=7", "3.14, 3.", "47, 4", "8, ''"
    })
    void aBeginningIsTheFirstSentenceOrHalfOfTheOnlyOne(String reply, String beginning) {
        assertThat(Judgements.beginning(reply)).isEqualTo(beginning);
    }

    /** A task whose problems say what a good reply has. */
    private record WithCriteria(Map<String, String> extra) implements Task {
        @Override
        public long size(Split split) {
            return SUMS.size(split);
        }

        @Override
        public Problem problem(Seed seed, Split split, long index) {
            Problem problem = SUMS.problem(seed, split, index);
            return new Problem(problem.id(), problem.prompt(), problem.answer(), extra);
        }

        @Override
        public boolean hasLabels() {
            return true;
        }

        @Override
        public LabelledReply labelledReply(Problem problem, Seed seed) {
            return SUMS.labelledReply(problem, seed);
        }
    }

    @Test
    void aJudgeThatWritesCriteriaFirstIsAskedForThemHalfOfTheTime() {
        Task judgements = new Judgements(
                judge(new VerdictForm.YesNo(), false, true), new WithCriteria(Map.of("criteria", "is odd")), 0);
        int written = 0;
        for (int index = 0; index < 200; index++) {
            Problem asked = judgements.problem(SEED, Split.TRAIN, index);
            if (asked.prompt().endsWith("!")) {
                assertThat(asked.prompt()).matches("\\d\\+\\d=!");
                assertThat(asked.answer()).isEqualTo("is odd");
                written++;
            } else {
                assertThat(asked.prompt()).matches("\\d\\+\\d=\\d+[?]is odd");
                assertThat(asked.answer()).matches("yes|no");
            }
        }
        assertThat(written).isBetween(80, 120);
    }

    @Test
    void criteriaThatAreMissingAreAskedFor() {
        Task judgements = new Judgements(
                judge(new VerdictForm.YesNo(), false, true), new WithCriteria(Map.of("criteria", " ")), 0);
        assertThatThrownBy(() -> judgements.problem(SEED, Split.TRAIN, 0))
                .hasMessageStartingWith("Missing value: criteria of problem ")
                .hasMessageEndingWith("set their column in task.columns)");
    }

    /** One conversation whose labelled completion is a tool call. */
    private record ToolChat() implements Task {
        @Override
        public long size(Split split) {
            return 1;
        }

        @Override
        public Problem problem(Seed seed, Split split, long index) {
            Chat chat = new Chat("""
                {"messages": [{"role": "system", "content": "Be brief."}, {"role": "user", "content": "Hi"},
                  {"role": "assistant", "content": "Hello"}, {"role": "user", "content": "Time?"}]}\
                """);
            String reply = """
                {"role": "assistant", "tool_calls": [{"function": {"name": "clock", "arguments": "{}"}}]}\
                """;
            return new Problem("1", "Time?", chat, "", Map.of(Prompts.REPLY, reply));
        }

        @Override
        public LabelledReply labelledReply(Problem problem, Seed seed) {
            return new LabelledReply("", new double[] {1});
        }
    }

    @Test
    void aQuestionShowsTheWholeConversationAndTheCompletionsToolCalls() {
        Task judgements = new Judgements(judge(new VerdictForm.YesNo(), false, false), new ToolChat(), 0);
        assertThat(judgements.problem(SEED, Split.TRAIN, 0).prompt())
                .isEqualTo("System: Be brief.\n\nUser: Hi\n\nAssistant: Hello\n\nUser: Time?[Tool call: clock {}]?");
    }

    @Test
    void itsKeyTaskIsNotMistakenForThatOfARecipe() {
        TaskRecipe recipe = Specs.READER.task(
                "--task",
                "{type: judgements, task: addition, judge: {type: judge, model: small, question: 'Right?'}}",
                Specs.READER.rewards("--reward", "verdict").channels());
        assertThat(recipe.task()).isInstanceOf(Judgements.class);
        assertThat(recipe.rewards()).containsOnlyKeys("verdict");
    }

    @Test
    void byDefaultNoCompletionIsCutAndRelabelled() {
        TaskRecipe recipe = Specs.READER.task(
                "--task",
                "{type: judgements, task: addition, judge: {type: judge, model: small, question: 'Right?'}}",
                Specs.READER.rewards("--reward", "verdict").channels());
        assertThat(((Judgements) recipe.task()).beginnings()).isZero();
    }
}
