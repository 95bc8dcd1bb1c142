package org.waggle.testbeds.grounding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.prompt.image.ImageGrid;
import org.waggle.executor.score.reward.Judged;

class GroundingTest {
    private static final Grounding HIT = new Grounding(1, 0, 0, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL);
    private static final Grounding OVERLAP =
            new Grounding(0, 1, 0, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL);
    private static final Grounding EDGES =
            new Grounding(0, 0, 1, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL);

    private static Problem problem(String answer, String width) {
        return new Problem("p1", "", answer, Map.of("width", width, "height", "8"));
    }

    /** The answer is 2 wide and 4 high on a screen of 10 by 8. */
    private static double score(Grounding reward, String reply) {
        return Judged.by(reward, problem("2,2,4,6", "10"), reply);
    }

    @Test
    void theAnswerItselfHasAllThree() {
        assertThat(score(
                        new Grounding(1, 0.25, 0.125, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL),
                        "It is at [2, 2, 4, 6]."))
                .isEqualTo(1.375);
    }

    @Test
    void theCentreHits() {
        assertThat(score(HIT, "0,0,8,8")).isEqualTo(1);
        assertThat(score(HIT, "3,3,3,3")).isEqualTo(1);
        assertThat(score(HIT, "4,2,8,6")).isZero();
    }

    @Test
    void theOverlapIsThatOfBothOverThatOfEither() {
        // 1 × 4 cells are common, of 8 + 8 - 4.
        assertThat(score(OVERLAP, "3,2,5,6")).isCloseTo(4 / 12.0, within(1e-12));
        assertThat(score(OVERLAP, "3,3,3,3")).isZero();
        assertThat(score(OVERLAP, "5,2,9,6")).isZero();
    }

    @Test
    void edgesAreComparedByTheHarmonicMean() {
        // Right edge 5 of 10 off: 4 / (1 + 1 + 2 + 1).
        assertThat(score(EDGES, "2,2,9,6")).isCloseTo(4 / 5.0, within(1e-12));
        // As far off as the screen is wide, or farther: 1 / 1e-6 for that edge.
        assertThat(score(EDGES, "2,2,14,6")).isCloseTo(4 / (3 + 1e6), within(1e-12));
        assertThat(score(EDGES, "2,2,999,6")).isCloseTo(4 / (3 + 1e6), within(1e-12));
    }

    @Test
    void theLastBoxCounts() {
        assertThat(score(HIT, "not 0,0,1,1 but 2,2,4,6")).isEqualTo(1);
        assertThat(score(HIT, "2,2,4,6 or 0,0,1,1")).isZero();
    }

    @Test
    void whatIsNoBoxScoresNothing() {
        assertThat(score(EDGES, "")).isZero();
        assertThat(score(EDGES, "2,2,4")).isZero();
        assertThat(score(EDGES, "2,2,4,6,8")).isZero();
        assertThat(score(EDGES, "4,2,2,6")).isZero();
    }

    @Test
    void aBoxOnAnImageIsReadInTheModelsCoordinates() {
        Problem pixels = new Problem("p1", "", "40,10,80,30", Map.of());
        Problem thousandths = new ImageGrid(200, 100, 1000, 1000).notedIn(pixels);

        assertThat(Judged.by(OVERLAP, thousandths, "[{\"bbox_2d\": [200, 100, 400, 300], \"label\": \"Save\"}]"))
                .isEqualTo(1);
        assertThat(Judged.by(HIT, thousandths, "40,10,80,30")).isZero();
        // The right edge is half of the image's width off: 4 / (1 + 1 + 2 + 1).
        assertThat(Judged.by(EDGES, thousandths, "200,100,900,300")).isCloseTo(4 / 5.0, within(1e-12));
        assertThat(Judged.by(OVERLAP, new ImageGrid(200, 100, 100, 200).notedIn(pixels), "20,20,40,60"))
                .isEqualTo(1);
    }

    @Test
    void theColumnsGiveTheUnitsOfTheAnswerOnAnImageToo() {
        ImageGrid grid = new ImageGrid(200, 100, 1000, 1000);
        Problem fractions = new Problem("p1", "", "0.25,0.125,0.5,0.75", Map.of("width", "1", "height", "1"));
        Problem half = new Problem("p1", "", "1,1,2,2", Map.of("width", "4"));

        assertThat(Judged.by(OVERLAP, grid.notedIn(fractions), "250,125,500,750"))
                .isCloseTo(1, within(1e-12));
        assertThatThrownBy(() -> Judged.by(HIT, grid.notedIn(half), ""))
                .hasMessage("Invalid height: '' of problem p1 (must be the screen size, an integer >= 1)");
    }

    @Test
    void theAnswersCoordinatesCanReplaceTheModels() {
        Grounding literal = new Grounding(0, 1, 0, UnfinishedReasoning.ZERO, Grounding.Coordinates.ANSWER);
        Problem problem = new ImageGrid(200, 100, 1000, 1000).notedIn(new Problem("p1", "", "40,10,80,30", Map.of()));

        assertThat(Judged.by(literal, problem, "40,10,80,30")).isEqualTo(1);
    }

    @Test
    void whatCannotBeComparedIsRefused() {
        assertThatThrownBy(() -> Judged.by(HIT, problem("2,2,2,6", "10"), ""))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid answer: '2,2,2,6' of problem p1 (must be a box as left,top,right,bottom)");
        assertThatThrownBy(() -> Judged.by(HIT, problem("2,2,4,6", "wide"), ""))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid width: 'wide' of problem p1 (must be the screen size, an integer >= 1)");
        assertThatThrownBy(() -> new Grounding(-1, 0, 0, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL))
                .hasMessage("Invalid hit: -1.0 (must be >= 0)");
        assertThatThrownBy(() -> new Grounding(0, -1, 0, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL))
                .hasMessage("Invalid overlap: -1.0 (must be >= 0)");
        assertThatThrownBy(() -> new Grounding(0, 0, -1, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL))
                .hasMessage("Invalid edges: -1.0 (must be >= 0)");
    }
}
