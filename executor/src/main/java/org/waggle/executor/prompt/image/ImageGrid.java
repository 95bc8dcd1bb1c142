package org.waggle.executor.prompt.image;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * The coordinate system in which a model writes points and boxes on one image. Its origin is the top left corner, and
 * the bottom right one is at ({@code columns}, {@code rows}).
 *
 * @param width pixels of the upright image, before any resizing
 * @param height likewise
 * @param columns the model's units across the width
 * @param rows the model's units down the height
 */
public record ImageGrid(int width, int height, int columns, int rows) {
    /**
     * Returns a problem with the model's grid on its last image, for rewards and tasks, which do not know the model. A
     * problem of text stays as it is.
     *
     * @param processor is called only for a problem with images, because looking a processor up may take a lock
     */
    public static Problem noted(Supplier<ImageProcessor> processor, Problem problem) {
        return ProblemImages.last(problem)
                .map(image -> processor.get().vision().grid(image).notedIn(problem))
                .orElse(problem);
    }

    /** Returns a problem with this grid. */
    public Problem notedIn(Problem problem) {
        return ReservedExtra.with(problem, ReservedExtra.GRID, width + "," + height + "," + columns + "," + rows);
    }

    /** Returns the grid of the model that completes a problem; empty if there is no image or no model. */
    public static Optional<ImageGrid> of(Problem problem) {
        return Optional.ofNullable(problem.extra().get(ReservedExtra.GRID))
                .filter(text -> text.matches("[1-9][0-9]{0,8}(,[1-9][0-9]{0,8}){3}"))
                .map(text -> Stream.of(text.split(",", -1))
                        .mapToInt(Integer::parseInt)
                        .toArray())
                .map(sizes -> new ImageGrid(sizes[0], sizes[1], sizes[2], sizes[3]));
    }
}
