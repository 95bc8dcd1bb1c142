package org.waggle.testbeds.grounding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

class ScreenBoxesTest {
    private static final Seed SEED = new Seed(4);

    private static ScreenBoxes task(int minSide, int maxSide) {
        return new ScreenBoxes(8, 2, minSide, maxSide, "{screen}\n{label}", 0, 1, 0.1);
    }

    @Test
    void aScreenShowsItsBoxes() {
        Screen screen = new Screen(4, List.of(new Box(0, 1, 3, 2), new Box(3, 2, 4, 4)), 1);
        assertThat(screen.text()).isEqualTo("....\nAAA.\n...B\n...B");
        assertThat(screen.label()).isEqualTo('B');
    }

    @Test
    void theAnswerIsTheBoxOfTheLetter() {
        for (int i = 0; i < 300; i++) {
            Problem problem = task(1, 4).problem(SEED, Split.TRAIN, i);
            String[] rows = problem.prompt().split("\n", -1);
            char label = rows[8].charAt(0);
            Box box = Box.last(problem.answer()).orElseThrow();
            for (int row = 0; row < 8; row++) {
                for (int column = 0; column < 8; column++) {
                    boolean isInside =
                            column >= box.left() && column < box.right() && row >= box.top() && row < box.bottom();
                    assertThat(rows[row].charAt(column) == label).isEqualTo(isInside);
                }
            }
            assertThat(Judged.by(
                            new Grounding(1, 1, 1, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL),
                            problem,
                            problem.answer()))
                    .isEqualTo(3);
        }
    }

    @Test
    void smallBoxesWeighMore() {
        for (int i = 0; i < 300; i++) {
            Problem problem = task(1, 4).problem(SEED, Split.TRAIN, i);
            double area = Box.last(problem.answer()).orElseThrow().area();
            // 1.5 for one cell, 0.5 for sixteen; in between by the inverse of the area.
            assertThat(Double.parseDouble(problem.extra().getOrDefault("difficulty", "")))
                    .isEqualTo(0.5 + (1 / area - 1 / 16.0) / (15 / 16.0));
        }
        assertThat(task(2, 2).problem(SEED, Split.TRAIN, 0).extra()).containsEntry("difficulty", "1.0");
    }

    @Test
    void screensThatHoldNoBoxesAreRefused() {
        assertThatThrownBy(() -> task(0, 4)).hasMessage("Invalid min-side: 0 (must be >= 1)");
        assertThatThrownBy(() -> task(1, 5))
                .hasMessage(
                        "Invalid max-side: 5 (must be >= min-side, and 2 such boxes cover at most half of the screen)");
        assertThatThrownBy(() -> new ScreenBoxes(100, 2, 1, 2, "{screen}{label}", 0, 1, 0.1))
                .hasMessage("Invalid size: 100 (must be from 2 to 99)");
        assertThatThrownBy(() -> new ScreenBoxes(9, 27, 1, 1, "{screen}{label}", 0, 1, 0.1))
                .hasMessage("Invalid boxes: 27 (must be from 1 to 26)");
    }
}
