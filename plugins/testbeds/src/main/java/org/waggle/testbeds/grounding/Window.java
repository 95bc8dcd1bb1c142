package org.waggle.testbeds.grounding;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;
import org.waggle.executor.prompt.task.Permutation;

/**
 * The layout of screenshots of one size: a title bar, and below it a grid of cells with at most one button each. The
 * constants are lengths in units of 1/128 of the shorter side, so a window has at least eight cells.
 *
 * @param width pixels, at least {@link #MIN_SIDE}
 * @param height likewise
 */
record Window(int width, int height) {
    static final int MIN_SIDE = 128;

    private static final List<String> LABELS = List.of(
            "BACK", "COPY", "EDIT", "EXIT", "FIND", "HELP", "HOME", "MENU", "NEXT", "OPEN", "PLAY", "SAVE", "SEND",
            "STOP", "UNDO", "MOVE");
    private static final int TEXT_WIDTH = Canvas.textWidth(4);
    private static final int TITLE_BAR = 8;
    private static final int CELL_WIDTH = 64;
    private static final int CELL_HEIGHT = 30;
    private static final int MIN_PADDING = 4;
    private static final int MAX_PADDING = 12;

    /** Samples buttons that do not touch, and differ in label and color. */
    List<Button> buttons(int count, Seed seed) {
        return IntStream.range(0, count).mapToObj(index -> button(index, seed)).toList();
    }

    private Button button(int index, Seed seed) {
        int columns = width / (CELL_WIDTH * unit());
        int rows = (height - TITLE_BAR * unit()) / (CELL_HEIGHT * unit());
        int cell = distinct(index, columns * rows, seed.at("cell"));
        Seed own = seed.at("button").at(index);
        int dot = randomPixels(1, 2, own.at("dot"));
        int wide = TEXT_WIDTH * dot + randomPixels(MIN_PADDING, MAX_PADDING, own.at("width"));
        int high = Canvas.TEXT_HEIGHT * dot + randomPixels(MIN_PADDING, MAX_PADDING, own.at("height"));
        int left = start(cell % columns, width / columns, wide, own.at("left"));
        int top = TITLE_BAR * unit() + start(cell / columns, (height - TITLE_BAR * unit()) / rows, high, own.at("top"));
        return new Button(
                LABELS.get(distinct(index, LABELS.size(), seed.at("label"))),
                Ink.BUTTONS.get(distinct(index, Ink.BUTTONS.size(), seed.at("color"))),
                dot,
                new Box(left, top, left + wide, top + high));
    }

    private int unit() {
        return Math.min(width, height) / MIN_SIDE;
    }

    /** Samples a number of pixels between two numbers of units, both included. */
    private int randomPixels(int from, int to, Seed seed) {
        return from * unit() + (int) seed.below((long) (to - from) * unit() + 1);
    }

    /** Samples where a button starts along one axis, at least a unit away from both ends of its cell. */
    private int start(int cell, int cellSize, int size, Seed seed) {
        return cell * cellSize + unit() + (int) seed.below(cellSize - size - 2L * unit() + 1);
    }

    private static int distinct(int index, int bound, Seed seed) {
        return new Permutation(BigInteger.valueOf(bound), seed)
                .permute(BigInteger.valueOf(index))
                .intValueExact();
    }

    /** Returns the weight of a button among all that this window can have, from 0.5 for the largest to 1.5. */
    double difficulty(Button button) {
        return button.box().difficulty(1 / area(2, MAX_PADDING), 1 / area(1, MIN_PADDING));
    }

    private double area(int dot, int padding) {
        return (double) (TEXT_WIDTH * dot + padding) * (Canvas.TEXT_HEIGHT * dot + padding) * unit() * unit();
    }

    /** Returns the screenshot as a PNG file. */
    byte[] draw(List<Button> buttons) {
        Canvas canvas = new Canvas(width, height);
        canvas.fill(0, 0, width, TITLE_BAR * unit(), Ink.GRAY);
        for (int control = 1; control <= 3; control++) {
            canvas.fill(width - 7 * control * unit(), 2 * unit(), 4 * unit(), 4 * unit(), Ink.WHITE);
        }
        buttons.forEach(button -> button.draw(canvas));
        return canvas.png();
    }
}
