package org.waggle.driver.report.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.message.Term;
import org.waggle.common.spi.Component.Activity;
import org.waggle.common.warning.Warning;
import org.waggle.driver.observe.metrics.MetricsLine;

class HintsTest {
    private static final String EQUAL = "every group has equal rewards: nothing to learn from; make the task easier or"
            + " harder, or raise group-size";
    private static final String CUT =
            "every completion is truncated at max-tokens; raise max-tokens, or run more SFT so that"
                    + " the model learns to stop";
    private static final String ALIKE =
            "completions are losing diversity; lower the learning rate, add a KL penalty or raise the temperature";
    private static final String NOT_FINITE =
            "the gradient is not finite, which would corrupt the weights; lower the learning rate,"
                    + " and check for NaN or infinite rewards and advantages";
    private static final String EXPLODES = "the gradient norm grew more than 10 times: training may diverge; lower the"
            + " learning rate or clip-norm";

    private final Hints hints = new Hints(
            List.of(), List.of(new Activity("kept", 1, "keep more"), new Activity("queries", 2, "ask more")), "");

    @Test
    void aHealthyStepGivesNone() {
        assertThat(next(1, Map.of("loss", 0.1, "grad_norm", 1.0, "frac_reward_zero_std", 0.5, "entropy", 0.5)))
                .isEmpty();
    }

    @Test
    void aMethodWithoutEffectIsReported() {
        assertThat(next(1, Map.of("queries", 0.0, "kept", 0.0)))
                .singleElement()
                .asString()
                .startsWith("kept is 0");
        assertThat(next(2, Map.of("queries", 0.0, "kept", 1.0))).containsExactly("queries is 0: ask more");
    }

    @Test
    void aHintIsGivenWhenItBeginsAndNotAtEveryStep() {
        assertThat(next(1, Map.of("frac_reward_zero_std", 1.0))).containsExactly(EQUAL);
        assertThat(next(2, Map.of("frac_reward_zero_std", 1.0))).isEmpty();
        assertThat(next(3, Map.of("frac_reward_zero_std", 0.9))).isEmpty();
        assertThat(next(4, Map.of("frac_reward_zero_std", 1.0))).isEmpty();
    }

    @Test
    void whenEveryCompletionScoresZeroTheHintPointsToTheReward() {
        assertThat(next(1, Map.of("frac_reward_zero_std", 1.0, "reward/mean", 0.0)))
                .singleElement()
                .asString()
                .contains("all scored 0", "whether the reward misses right answers");
    }

    @Test
    void equalRewardsInARunThatLearnsAreReportedOnlyIfTheyLast() {
        Map<String, Double> equal = Map.of("frac_reward_zero_std", 1.0, "selected_ratio", 0.0);
        next(1, Map.of("frac_reward_zero_std", 0.0));
        IntStream.rangeClosed(2, 5)
                .forEach(step -> assertThat(next(step, equal)).isEmpty());

        assertThat(next(6, equal)).containsExactly(EQUAL);
    }

    @Test
    void completionsThatARewardFailedOnAreToldOfWithWhereToLook() {
        assertThat(next(1, Map.of("reward/dropped", 0.0))).isEmpty();
        assertThat(next(2, Map.of("reward/dropped", 3.0)))
                .containsExactly(
                        "3 completions are skipped because a reward failed or none applied; for details, run: waggle"
                                + " rollouts RUN --width 0 \"SELECT extra['reward_failure'] FROM rollouts WHERE isnan(reward)\"");
        assertThat(next(3, Map.of("reward/dropped", 5.0))).isEmpty();
    }

    @Test
    void anEvaluationWithoutSomeOfItsCompletionsIsToldOf() {
        assertThat(next(1, Map.of("eval/held-out/pass@1", 0.5))).isEmpty();
        assertThat(next(2, Map.of("eval/held-out/pass@1", 0.5, "eval/held-out/dropped", 2.0)))
                .containsExactly("a reward failed on 2 completions of evaluator held-out, which excludes them; set"
                        + " failed-rewards: stop to see the error");
    }

    @Test
    void aHintThatWasAbsentForTwentyStepsIsGivenAgain() {
        next(1, Map.of("frac_reward_zero_std", 1.0));

        assertThat(next(21, Map.of("frac_reward_zero_std", 1.0))).isEmpty();
        assertThat(next(42, Map.of("frac_reward_zero_std", 1.0))).containsExactly(EQUAL);
    }

    @Test
    void anotherNodeAndAnotherPhaseAreToldForThemselves() {
        Map<String, Double> equal = Map.of("frac_reward_zero_std", 1.0);
        Warning expected = new Warning("equal-rewards", EQUAL.replace("group-size", Term.KEY.of("group-size")));
        next(1, equal);

        assertThat(hints.next(new MetricsLine(1, "grpo", "second", 1, equal, List.of())))
                .containsExactly(expected);
        assertThat(hints.next(new MetricsLine(2, "raft", "policy", 1, equal, List.of())))
                .containsExactly(expected);
    }

    @Test
    void allCompletionsCutOff() {
        assertThat(next(1, Map.of("completions/clipped_ratio", 0.99))).isEmpty();
        assertThat(next(2, Map.of("completions/clipped_ratio", 1.0))).containsExactly(CUT);
    }

    @Test
    void entropyThatFellToATenth() {
        next(1, Map.of("reward/mean", 0.2, "entropy", 1.0));

        assertThat(next(2, Map.of("reward/mean", 0.2, "entropy", 0.11))).isEmpty();
        assertThat(next(3, Map.of("reward/mean", 0.2, "entropy", 0.09)))
                .containsExactly("entropy has fallen by more than 90 % in this phase: " + ALIKE);
    }

    @Test
    void entropyNearZero() {
        assertThat(next(1, Map.of("reward/mean", 0.2, "entropy", 0.0005)))
                .containsExactly("entropy is near 0: " + ALIKE);
    }

    @Test
    void aSolvedTaskMayBeSure() {
        next(1, Map.of("reward/mean", 0.2, "entropy", 1.0));
        next(2, Map.of("reward/mean", 0.2, "entropy", 0.5, "eval/held-out/pass@1", 0.95));

        assertThat(next(3, Map.of("reward/mean", 0.2, "entropy", 0.01))).isEmpty();
    }

    @Test
    void supervisedTrainingMayBeSure() {
        next(1, Map.of("entropy", 1.0));

        assertThat(next(2, Map.of("entropy", 0.0))).isEmpty();
    }

    @Test
    void gradientThatIsNotANumber() {
        assertThat(next(1, Map.of("grad_norm", Double.NaN))).containsExactly(NOT_FINITE);
    }

    @Test
    void gradientTenTimesTheMedianExplodes() {
        // median of 1, 2, 3, 4, 5 is 3
        IntStream.rangeClosed(1, 5).forEach(step -> next(step, Map.of("grad_norm", (double) step)));

        assertThat(next(6, Map.of("grad_norm", 30.0))).isEmpty();
        assertThat(next(7, Map.of("grad_norm", 50.0))).containsExactly(EXPLODES);
    }

    @Test
    void overfittingIsToldOnceAfterTwoRises() {
        assertThat(next(1, Map.of("loss", 3.0, "eval/loss", 2.0))).isEmpty();
        assertThat(next(2, Map.of("loss", 2.0, "eval/loss", 1.0))).isEmpty();
        assertThat(next(3, Map.of("loss", 1.5, "eval/loss", 1.1))).isEmpty();
        assertThat(next(4, Map.of("loss", 1.0, "eval/loss", 1.2)))
                .singleElement()
                .asString()
                .startsWith("the validation loss has risen from 1.000 at step 2 to 1.200")
                .endsWith("checkpoints.best: loss");
        IntStream.range(5, 50)
                .forEach(step -> assertThat(next(step, Map.of("loss", 1.0))).isEmpty());
        assertThat(next(50, Map.of("loss", 0.5, "eval/loss", 1.3))).isEmpty();
    }

    @Test
    void aRunThatKeepsItsBestCheckpointIsNotToldToKeepIt() {
        Hints keeping = new Hints(List.of(), List.of(), "loss");
        List<String> all = new ArrayList<>();
        for (int step = 1; step <= 3; step++) {
            Map<String, Double> losses = Map.of("loss", 4.0 - step, "eval/loss", 1.0 + step);
            all.addAll(keeping.next(new MetricsLine(step, "sft", "policy", step, losses, List.of())).stream()
                    .map(Warning::text)
                    .toList());
        }

        assertThat(all).singleElement().asString().endsWith("use the best checkpoint, which this run keeps");
    }

    @Test
    void lossesThatBothRiseAreNoOverfitting() {
        IntStream.rangeClosed(1, 4)
                .forEach(step -> assertThat(next(step, Map.of("loss", 1.0 + step, "eval/loss", 1.0 + step)))
                        .isEmpty());
    }

    private List<String> next(int step, Map<String, Double> numbers) {
        return hints.next(new MetricsLine(step, "grpo", "policy", step, numbers, List.of())).stream()
                .map(Warning::text)
                .toList();
    }
}
