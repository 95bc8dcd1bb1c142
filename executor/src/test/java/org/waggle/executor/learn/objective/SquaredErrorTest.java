package org.waggle.executor.learn.objective;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Problem;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.ValueTargets;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.gradient.RatingWorker;

class SquaredErrorTest {
    private static final List<String> ATTRIBUTES = List.of("helpfulness", "verbosity");

    private static float[] ratings(Map<String, String> columns) {
        return RatingWorker.ratings(new Problem("id", "question", "", columns), ATTRIBUTES);
    }

    private static ItemLoss loss(Map<String, String> columns) {
        float[] zero = {0};
        boolean[] last = {true};
        TrainingSequence rated = new TrainingSequence(
                new int[1],
                new int[1],
                zero,
                zero,
                last,
                ValueTargets.NONE,
                Map.of(SquaredError.RATINGS, Attachment.of(ratings(columns))));
        TokenArrays values = new TokenArrays(
                zero,
                zero,
                zero,
                zero,
                zero,
                last,
                new float[][] {{9, 0.25f}, {9, 1}},
                ValueTargets.NONE,
                new float[0]);
        TrainingItem item = new TrainingItem(new GroupId(1, 0, 0), new int[] {0}, List.of(rated), 1, 1);
        return new SquaredError(ATTRIBUTES, 4).loss(item, List.of(values), new BatchTotals(2, 2, 2, 1));
    }

    @Test
    void eachValueAfterTheLastTokenRegressesOnItsScaledRating() {
        ItemLoss loss = loss(Map.of("helpfulness", "3", "verbosity", "0"));

        // Errors of -0.5 and 1, over two attributes and two completions.
        assertThat(loss.loss()).isEqualTo(1.25 / 4);
        assertThat(loss.derivatives().get(0).values()).isDeepEqualTo(new float[][] {{0, -0.25f}, {0, 0.5f}});
    }

    @Test
    void aMissingRatingAddsNothing() {
        assertThat(loss(Map.of("helpfulness", "3")).loss()).isEqualTo(0.25 / 4);
    }

    @Test
    void invalidRatingsAreRefused() {
        assertThatThrownBy(() -> ratings(Map.of("verbosity", "high")))
                .hasMessage("Invalid verbosity: high (must be a finite number)");
        assertThatThrownBy(() -> ratings(Map.of("verbosity", "NaN")))
                .hasMessage("Invalid verbosity: NaN (must be a finite number)");
        assertThatThrownBy(() -> ratings(Map.of()))
                .hasMessage("Missing value: ratings (must have at least one of [helpfulness, verbosity])");
    }
}
