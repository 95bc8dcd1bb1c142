package org.waggle.driver.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.plan.Step;

class ScheduleTest {
    private static List<Step> steps(String phases, long rows) {
        Recipe recipe = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"))
                .read(
                        "my",
                        "{models: {policy: some/model}, task: {path: sums.jsonl, columns: {prompt: q, answer: a}}, rewards: math}",
                        List.of("phases=[" + phases + "]"));
        Schedule schedule = new Schedule(recipe, new Lengths(Map.of("sft", rows, "grpo", rows), Map.of()));
        return schedule.between(0, schedule.size());
    }

    /** Each step is FIRST+SIZE, with a dot if it ends a pass. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {type: sft, batch-size: 4, passes: 2} | 0+4 4+4 8+3. 11+4 15+4 19+3.
            {type: sft, batch-size: 4, passes: 1.1} | 0+4 4+4 8+3. 11+4
            {type: sft, batch-size: 32, passes: 2} | 0+11. 11+11.
            {type: sft, batch-size: 4, steps: 4} | 0+4 4+4 8+4. 12+4
            {type: sft, batch-size: 4, steps: 4, last-batch: {type: smaller, multiple-of: 2}} | 0+4 4+4 8+2. 11+4
            {type: grpo, problems: 4, passes: 2} | 0+4 4+4. 11+4 15+4.
            {type: sft, batch-size: 4, steps: 1}, {type: grpo, problems: 5, passes: 1} | 0+4 11+5 16+5.
            """)
    void elevenRowsAreBatchedAsInTrl(String phases, String batches) {
        assertThat(steps(phases, 11))
                .map(step -> step.firstProblem() + "+" + step.problems() + (step.endsPass() ? "." : ""))
                .containsExactly(batches.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"pass|[4, 8, 10]", "0.25|[3, 6, 9, 10]", "5|[5, 10]", "0|[10]", "never|[]"})
    void intervalsChooseTheEvaluatedSteps(String interval, String evaluated) {
        List<Step> steps = steps("{type: sft, passes: 2.5, evaluate-every: %s}".formatted(interval), 100);

        assertThat(steps.stream().filter(Step::isEvaluated).map(Step::number).toList())
                .hasToString(evaluated);
    }

    @Test
    void phasesOfBillionsOfStepsAreNotListed() {
        List<Step> steps = steps("{type: sft, batch-size: 4, steps: 2147483647}, {type: grpo, steps: 2147483647}", 11);

        assertThat(steps.size()).isEqualTo(Integer.MAX_VALUE);
        Step last = steps.get(Integer.MAX_VALUE - 1);
        assertThat(last.isLastOfPhase()).isTrue();
        assertThat(last.firstProblem()).isEqualTo(4L * (Integer.MAX_VALUE - 1));
    }

    @Test
    void passesBeyondTheLargestStepEndThere() {
        assertThat(steps("{type: sft, batch-size: 4, passes: 1e18}", 11).size()).isEqualTo(Integer.MAX_VALUE);
    }
}
