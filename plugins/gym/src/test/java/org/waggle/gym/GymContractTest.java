package org.waggle.gym;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.contract.PluginContract;
import org.waggle.executor.contract.RewardContract;
import org.waggle.executor.contract.TaskContract;
import org.waggle.gym.reward.ReasoningGym;
import org.waggle.gym.task.Arc1d;
import org.waggle.gym.task.BaseConversion;
import org.waggle.gym.task.BasicArithmetic;
import org.waggle.gym.task.Bf;
import org.waggle.gym.task.BinaryMatrix;
import org.waggle.gym.task.CalendarArithmetic;
import org.waggle.gym.task.CalendarQuestion;
import org.waggle.gym.task.DecimalArithmetic;
import org.waggle.gym.task.FractionSimplification;
import org.waggle.gym.task.GymKind;
import org.waggle.gym.task.GymMix;
import org.waggle.gym.task.GymShare;
import org.waggle.gym.task.GymTask;
import org.waggle.gym.task.PropositionalLogic;
import org.waggle.gym.task.SystemPrompt;
import org.waggle.gym.task.Wording;

/** Runs each extension point's contract on the components of this module. */
@Tag("slow")
class GymContractTest extends PluginContract {
    private static final Map<String, GymShare> PARTS = Map.of(
            "bases", new GymShare(2, new BaseConversion(2, 3, 0, 20)),
            "fractions",
                    new GymShare(
                            1, new FractionSimplification(1, 9, 2, 9, List.of(FractionSimplification.Style.PLAIN))));

    private static final List<Component> ALL = List.of(
            new ReasoningGym(false, UnfinishedReasoning.ZERO),
            new GymTask(
                    new GymMix.Paper(), Wording.REASONING_GYM, SystemPrompt.DEFAULT, GymTask.Reply.TAGGED, 0, 90, 0.1),
            new GymTask(
                    new GymMix.Weighted(PARTS), Wording.SHORT, SystemPrompt.NONE, GymTask.Reply.PLAIN, 0.5, 90, 0.2),
            new GymMix.Paper(),
            new GymMix.PaperOf(List.of(GymKind.BF)),
            new GymMix.Weighted(PARTS),
            new Arc1d(8, 10, 2, List.of("gravity_left")),
            new BaseConversion(2, 3, 0, 20),
            new BasicArithmetic(2, 3, 1, 1, List.of(BasicArithmetic.Sign.PLUS), false, false),
            new Bf(Bf.Words.RANDOM, 1, 3, "abc"),
            new BinaryMatrix(2, 3, 0.5),
            new CalendarArithmetic(2023, List.of(CalendarQuestion.values()), 10, 20),
            new DecimalArithmetic(2, 2, 1, 1, 9, List.of(BasicArithmetic.Sign.TIMES), 5),
            new FractionSimplification(1, 9, 2, 3, List.of(FractionSimplification.Style.PLAIN)),
            new PropositionalLogic(2, 2, 2, 2, 1, 2));

    GymContractTest() {
        super(new GymPlugin(), ALL);
    }

    @Nested
    class Tasks extends TaskContract {
        @Override
        protected Stream<Task> tasks() {
            return of(Task.class);
        }
    }

    @Nested
    class Rewards extends RewardContract {
        @Override
        protected Stream<Reward> rewards() {
            return of(Reward.class);
        }

        @Override
        protected Stream<Reward> comparing() {
            return rewards();
        }

        @Override
        protected Problem problem() {
            return new Problem("1+1", "1+1=", "2", Map.of("metadata", "{\"source_dataset\": \"basic_arithmetic\"}"));
        }
    }
}
