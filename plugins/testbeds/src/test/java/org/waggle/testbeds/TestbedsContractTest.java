package org.waggle.testbeds;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.contract.PluginContract;
import org.waggle.executor.contract.RewardContract;
import org.waggle.executor.contract.TaskContract;
import org.waggle.testbeds.grounding.Grounding;
import org.waggle.testbeds.grounding.ScreenBoxes;
import org.waggle.testbeds.grounding.Screenshots;
import org.waggle.testbeds.instruction.InstructionFollowing;
import org.waggle.testbeds.instruction.Instructions;
import org.waggle.testbeds.letter.GoldLetters;
import org.waggle.testbeds.letter.GoldValues;
import org.waggle.testbeds.letter.LetterPreferences;
import org.waggle.testbeds.letter.LetterValues;
import org.waggle.testbeds.sums.RunningSums;
import org.waggle.testbeds.tool.ToolCalls;
import org.waggle.testbeds.tool.ToolRequests;

/** Runs each extension point's contract on the components of this module. */
class TestbedsContractTest extends PluginContract {
    private static final List<Component> ALL = List.of(
            new ScreenBoxes(8, 2, 1, 3, "{screen}{label}", 0.5, 90, 0.2),
            new ScreenBoxes(16, 3, 4, 4, "{label}? {screen}", 0, 400, 0.5),
            new Screenshots(Screenshots.Question.BOX, 128, 128, 2, "", 0.5, 20, 0.5),
            new Screenshots(Screenshots.Question.COLOR, 130, 128, 3, "{label}?", 0, 9, 0.2),
            new Grounding(1, 0, 0, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL),
            new Grounding(1, 0.25, 0.125, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL),
            new Instructions(5, "abcdefgh", 8, "{constraints}=", 0.5, 90, 0.2),
            new Instructions(1, "abc", 20, "{letters}: {constraints}", 0, 400, 0.5),
            new InstructionFollowing(true, UnfinishedReasoning.ZERO),
            new InstructionFollowing(false, UnfinishedReasoning.ZERO),
            new LetterValues(0.1, 0.25, 90, 0.2),
            new GoldValues(),
            new LetterPreferences(3, "{letters}=", 0.1, 90, 0.2),
            new LetterPreferences(2, "{letters}: ", 0, 400, 0.5),
            new GoldLetters(),
            new RunningSums(4, "{sum}=", 0.1, 9, 90, 0.2),
            new Typos("abcdefgh", 4, "{word}=", 0.9, 90, 0.2),
            new ToolRequests(1, "{request}=", 0.5, 90, 0.2),
            new ToolRequests(3, "{tools} {request}", 0, 400, 0.5),
            new Corpus(new Instructions(1, "abc", 20, "{letters}: {constraints}", 0, 400, 0.5), 0.3),
            new ToolCalls(0.5, 0.1, true, false, UnfinishedReasoning.ZERO),
            new ToolCalls(0, 0, false, false, UnfinishedReasoning.ZERO));

    TestbedsContractTest() {
        super(new TestbedsPlugin(), ALL);
    }

    @Nested
    class Tasks extends TaskContract {
        @Override
        protected Stream<Task> tasks() {
            return of(Task.class);
        }
    }

    @Nested
    class RewardsOfCalls extends RewardContract {
        private static final String TIMER = "{\"name\": \"timer\", \"parameters\": {\"minutes\": 5}}";

        @Override
        protected Stream<Reward> rewards() {
            return of(ToolCalls.class).map(Reward.class::cast);
        }

        @Override
        protected Stream<Reward> comparing() {
            return rewards();
        }

        @Override
        protected Problem problem() {
            return new Problem("count 5 minutes", "", TIMER, Map.of());
        }

        @Override
        protected String right() {
            return "<tool_call>" + TIMER + "</tool_call>";
        }
    }

    @Nested
    class RewardsOfBoxes extends RewardContract {
        @Override
        protected Stream<Reward> rewards() {
            return of(Grounding.class).map(Reward.class::cast);
        }

        @Override
        protected Stream<Reward> comparing() {
            return Stream.of(new Grounding(1, 0, 0, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL));
        }

        @Override
        protected Problem problem() {
            return new Problem("A", "", "1,1,3,2", Map.of("width", "8", "height", "8"));
        }

        @Override
        protected String right() {
            return "1,1,3,2";
        }
    }

    @Nested
    class RewardsOfInstructions extends RewardContract {
        @Override
        protected Stream<Reward> rewards() {
            return of(InstructionFollowing.class).map(Reward.class::cast);
        }

        @Override
        protected Stream<Reward> comparing() {
            return rewards();
        }

        @Override
        protected Problem problem() {
            return new Problem("has no 3", "", "2", Map.of("constraints", "without 3\nlength 1"));
        }
    }
}
