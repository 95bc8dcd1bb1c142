package org.waggle.testbeds.grounding;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.prompt.image.ImageGrid;

/**
 * Scores a completion's last bounding box, {@code left,top,right,bottom}, against the ground truth:
 *
 * <pre>r = hit · [its centre is in the true box] + overlap · IoU + edges · proximity of the four edges</pre>
 *
 * A missing box, or one whose edges are in the wrong order, scores 0. Paper: GUI-G1 (arXiv:2505.15810), which found
 * that the first term alone shrinks boxes and the second alone enlarges them. With its weights, only a hit scores at
 * least 1, so evaluators count hits.
 *
 * <p>The ground truth is in the units of the columns {@code width} and {@code height}, or without them in pixels of the
 * prompt's last image. The completion's box is converted to those from the model's {@link ImageGrid}.
 */
@Doc("Scores the completion's last bounding box (left,top,right,bottom) against the ground truth by hit, IoU"
        + " and edge distance.")
public record Grounding(
        @Default("1") @Doc("Reward for a centre inside the ground-truth box, >= 0.")
        double hit,

        @Default("0.25") @Doc("Weight of the intersection over union (IoU), >= 0.")
        double overlap,

        @Default("0.125") @Doc("Weight of the edge proximity term, >= 0.")
        double edges,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning,

        @Default("model")
        @Doc("Units of a completion's box on an image: model (resized pixels for Qwen2.5-VL, 0 to 1000 for Qwen3-VL"
                + " and Qwen3.5, else the image's pixels), or answer (those of the ground truth).")
        Coordinates coordinates)
        implements CompletionVerifier {
    /** The units of a completion's box on an image. */
    public enum Coordinates {
        /** Those of the model's family. */
        MODEL,
        /** Those of the ground truth. */
        ANSWER
    }

    public Grounding {
        Check.nonNegative("hit", hit);
        Check.nonNegative("overlap", overlap);
        Check.nonNegative("edges", edges);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer", "width", "height");
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        Box answer = Box.last(problem.answerFor("grounding"))
                .filter(box -> box.area() > 0)
                .orElseThrow(() -> RunException.input(
                        "Invalid answer: '%s' of problem %s (must be a box as left,top,right,bottom)",
                        problem.answer(), problem.id()));
        Optional<ImageGrid> grid = ImageGrid.of(problem);
        boolean isInPixels = Stream.of("width", "height").noneMatch(problem.extra()::containsKey);
        double width = grid.filter(any -> isInPixels).map(ImageGrid::width).orElseGet(() -> size(problem, "width"));
        double height = grid.filter(any -> isInPixels).map(ImageGrid::height).orElseGet(() -> size(problem, "height"));
        return Box.last(completion.text())
                .map(box -> grid.filter(any -> coordinates == Coordinates.MODEL)
                        .map(units -> box.scaled(width / units.columns(), height / units.rows()))
                        .orElse(box))
                .map(box -> (answer.hasCentreOf(box) ? hit : 0)
                        + overlap * answer.overlap(box)
                        + edges * answer.nearness(box, width, height))
                .orElse(0.0);
    }

    private static int size(Problem problem, String column) {
        String text = problem.extra().getOrDefault(column, "");
        if (!text.matches("[0-9]{1,6}") || Integer.parseInt(text) == 0) {
            throw RunException.input(
                    "Invalid %s: '%s' of problem %s (must be the screen size, an integer >= 1)",
                    column, text, problem.id());
        }
        return Integer.parseInt(text);
    }
}
