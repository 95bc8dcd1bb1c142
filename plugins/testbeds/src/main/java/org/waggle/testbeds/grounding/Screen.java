package org.waggle.testbeds.grounding;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.waggle.common.data.Seed;

/**
 * A square character grid with labelled boxes, one of which is the target.
 *
 * @param size width and height in cells
 * @param boxes boxes with edges on cell boundaries; the n-th is filled with the n-th letter
 * @param asked index of the target box
 */
record Screen(int size, List<Box> boxes, int asked) {
    /** Samples a screen; empty if two boxes overlap. */
    static Optional<Screen> sample(ScreenBoxes task, Seed seed) {
        List<Box> boxes = new ArrayList<>();
        for (int index = 0; index < task.boxes(); index++) {
            Box box = box(task, seed.at("box").at(index));
            if (boxes.stream().anyMatch(other -> other.overlap(box) > 0)) {
                return Optional.empty();
            }
            boxes.add(box);
        }
        return Optional.of(new Screen(task.size(), boxes, (int) seed.at("asked").below(task.boxes())));
    }

    private static Box box(ScreenBoxes task, Seed seed) {
        long sides = task.maxSide() - task.minSide() + 1L;
        long width = task.minSide() + seed.at("width").below(sides);
        long height = task.minSide() + seed.at("height").below(sides);
        long left = seed.at("left").below(task.size() - width + 1);
        long top = seed.at("top").below(task.size() - height + 1);
        return new Box(left, top, left + width, top + height);
    }

    Box target() {
        return boxes.get(asked);
    }

    char label() {
        return label(asked);
    }

    private static char label(int index) {
        return (char) ('A' + index);
    }

    /** Renders the grid, with a dot for each empty cell. */
    String text() {
        char[][] cells = new char[size][size];
        Arrays.stream(cells).forEach(row -> Arrays.fill(row, '.'));
        for (int index = 0; index < boxes.size(); index++) {
            Box box = boxes.get(index);
            for (int row = (int) box.top(); row < box.bottom(); row++) {
                Arrays.fill(cells[row], (int) box.left(), (int) box.right(), label(index));
            }
        }
        return Arrays.stream(cells).map(String::valueOf).collect(Collectors.joining("\n"));
    }
}
