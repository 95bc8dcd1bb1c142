package org.waggle.gym.task;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Samples input rows for the {@code arc_1d} rules. */
final class ArcInputs {
    private static final int COLORS = 9;

    private ArcInputs() {}

    private static int color(SequentialRandom random) {
        return random.from(1, COLORS);
    }

    private static int colorBut(int other, SequentialRandom random) {
        int color = random.from(1, COLORS - 1);
        return color < other ? color : color + 1;
    }

    /** Samples a block's cells: all in one colour if {@code isSolid}, else each in a random colour. */
    private static int[] block(boolean isSolid, int length, SequentialRandom random) {
        int color = color(random);
        return ArcRule.row(length, index -> isSolid ? color : color(random));
    }

    private static int[] placed(int size, int from, int[] block) {
        return ArcRule.row(size, index -> index >= from && index < from + block.length ? block[index - from] : 0);
    }

    static ArcRule.Inputs movable(int by, boolean isSolid) {
        return (random, size) -> {
            int length = random.from(1, size - by - 1);
            int from = random.from(0, size - length - by);
            return Optional.of(placed(size, from, block(isSolid, length, random)));
        };
    }

    static ArcRule.Inputs wrappable(boolean isSolid) {
        return (random, size) -> {
            int length = random.from(1, size);
            int from = random.from(0, size - 1);
            int[] block = block(isSolid, length, random);
            int[] start = placed(size, 0, block);
            return Optional.of(ArcOutputs.wrapped(from).of(start));
        };
    }

    /** Samples rows in which each cell, with probability 1/2, has a colour from 1 to {@code colors}. */
    static ArcRule.Inputs scattered(int colors) {
        return (random, size) -> Optional.of(ArcRule.row(size, index -> random.with(0.5) ? random.from(1, colors) : 0));
    }

    static Optional<int[]> halfMovable(SequentialRandom random, int size) {
        int length = random.from(1, size / 2);
        int from = random.from(0, size - 2 * length);
        return Optional.of(placed(size, from, block(true, length, random)));
    }

    /** Samples rows with a dot and, on either side of it, a block of a different colour. */
    static ArcRule.Inputs blockAndDot(int dotColor) {
        return (random, size) -> {
            int dot = random.from(0, size - 1);
            int length = random.from(1, size - 1);
            boolean fitsLeft = dot >= length;
            boolean fitsRight = dot + length < size;
            if (!fitsLeft && !fitsRight) {
                return Optional.empty();
            }
            boolean isLeft = fitsLeft && (!fitsRight || random.with(0.5));
            int from = isLeft ? random.from(0, dot - length) : random.from(dot + 1, size - length);
            int[] row = new int[size];
            new ArcBlock(from, from + length).paint(row, random.from(dotColor + 1, COLORS));
            row[dot] = dotColor;
            return Optional.of(row);
        };
    }

    /** Samples a block and a dot, with room to reflect the block around the dot. */
    static Optional<int[]> reflectable(SequentialRandom random, int size) {
        return blockAndDot(2).sample(random, size).filter(row -> {
            int dot = IntStream.range(0, size)
                    .filter(index -> row[index] == 2)
                    .findFirst()
                    .orElseThrow();
            return IntStream.range(0, size)
                    .filter(index -> row[index] != 0)
                    .allMatch(index -> 2 * dot - index >= 0 && 2 * dot - index < size);
        });
    }

    static Optional<int[]> twoPoints(SequentialRandom random, int size) {
        int one = random.from(0, size - 1);
        int other = random.from(0, size - 1);
        int color = color(random);
        return one == other
                ? Optional.empty()
                : Optional.of(ArcRule.row(size, index -> index == one || index == other ? color : 0));
    }

    /** A block with a border of another colour at one end. */
    static ArcRule.Inputs bordered(boolean isSolid) {
        return (random, size) -> {
            int length = random.from(2, size);
            int border = color(random);
            int color = colorBut(border, random);
            int[] block = ArcRule.row(length, index -> isSolid ? color : colorBut(border, random));
            block[random.with(0.5) ? 0 : length - 1] = border;
            return Optional.of(placed(size, random.from(0, size - length), block));
        };
    }

    static Optional<int[]> noisy(SequentialRandom random, int size) {
        int length = random.from(2, size);
        int[] row = placed(size, random.from(0, size - length), block(true, length, random));
        int color = row[ArcBlock.only(row).from()];
        int noise = random.from(1, 3);
        for (int each = 0; each < noise; each++) {
            List<Integer> free = IntStream.range(0, size)
                    .filter(index -> IntStream.rangeClosed(Math.max(0, index - 1), Math.min(size - 1, index + 1))
                            .allMatch(near -> row[near] == 0))
                    .boxed()
                    .toList();
            if (free.isEmpty()) {
                return Optional.empty();
            }
            row[random.of(free)] = color;
        }
        return Optional.of(row);
    }

    static Optional<int[]> noisyInside(SequentialRandom random, int size) {
        int length = random.from(6, size);
        int from = random.from(0, size - length);
        int color = color(random);
        int[] row = new int[size];
        new ArcBlock(from, from + length).paint(row, color);
        List<Integer> indices =
                random.shuffled(IntStream.range(from, from + length).boxed().toList());
        indices.subList(0, random.from(1, length / 2 - 1)).forEach(index -> row[index] = colorBut(color, random));
        return Optional.of(row);
    }

    /** Samples a block at the left end, followed by dots in its colour if {@code isSolid}, else in random colours. */
    static ArcRule.Inputs blockAndCopies(boolean isSolid) {
        return (random, size) -> {
            int length = random.with(0.5) ? 3 : 5;
            int color = color(random);
            int[] row = new int[size];
            new ArcBlock(0, Math.min(length, size)).paint(row, color);
            int dots = 0;
            for (int index = length + length / 2 + 1; index <= size - length; index++) {
                if (random.with(0.5)) {
                    row[index] = isSolid ? color : color(random);
                    index += length;
                    dots++;
                }
            }
            return dots == 0 ? Optional.empty() : Optional.of(row);
        };
    }

    /** Samples blocks of {@code min} to {@code max} cells, separated by gaps. */
    private static List<ArcBlock> blocks(SequentialRandom random, int size, int min, int max) {
        List<ArcBlock> blocks = new ArrayList<>();
        int index = 0;
        while (index + min <= size) {
            if (random.with(0.4)) {
                int length = random.from(min, Math.min(max, size - index));
                blocks.add(new ArcBlock(index, index + length));
                index += length;
            }
            index++;
        }
        return blocks;
    }

    private static int[] painted(int size, List<ArcBlock> blocks, int color) {
        int[] row = new int[size];
        blocks.forEach(block -> block.paint(row, color));
        return row;
    }

    static Optional<int[]> oneBiggest(SequentialRandom random, int size) {
        List<ArcBlock> blocks = blocks(random, size, 2, 6);
        int max = blocks.stream().mapToInt(ArcBlock::length).max().orElse(0);
        long biggest = blocks.stream().filter(block -> block.length() == max).count();
        return blocks.size() < 2 || biggest > 1
                ? Optional.empty()
                : Optional.of(painted(size, blocks, random.from(2, COLORS)));
    }

    static Optional<int[]> unsorted(SequentialRandom random, int size) {
        List<ArcBlock> blocks = blocks(random, size, 1, 6);
        return blocks.size() < 2 ? Optional.empty() : Optional.of(painted(size, blocks, color(random)));
    }

    static Optional<int[]> halvable(SequentialRandom random, int size) {
        List<ArcBlock> blocks = blocks(random, size, 2, size / 2);
        return blocks.size() < 2 ? Optional.empty() : Optional.of(painted(size, blocks, 2));
    }

    /** Samples a shuffled sequence of blocks of 1, 2, … cells, as many as fit. */
    static Optional<int[]> unsortedSequence(SequentialRandom random, int size) {
        int max = 1;
        while ((max + 1) * (max + 4) / 2 <= size) {
            max++;
        }
        int[] row = new int[size];
        int from = 0;
        int color = color(random);
        for (int length : random.shuffled(IntStream.rangeClosed(1, max).boxed().toList())) {
            new ArcBlock(from, from + length).paint(row, color);
            from += length + 1;
        }
        return max < 2 ? Optional.empty() : Optional.of(row);
    }

    static Optional<int[]> twoSizes(SequentialRandom random, int size) {
        int one = random.from(2, 8);
        int other = random.from(2, 8);
        if (one == other || one + other + 1 > size) {
            return Optional.empty();
        }
        int from = random.from(0, size - one - other - 1);
        int next = random.from(from + one + 1, size - other);
        return Optional.of(painted(size, List.of(new ArcBlock(from, from + one), new ArcBlock(next, next + other)), 3));
    }

    static Optional<int[]> palette(SequentialRandom random, int size) {
        int length = random.from(2, 4);
        List<ArcBlock> blocks = new ArrayList<>(blocks(random, size, length, length));
        while (!blocks.isEmpty()
                && (blocks.size() > COLORS || blocks.get(blocks.size() - 1).to() + blocks.size() + 1 >= size)) {
            blocks.remove(blocks.size() - 1);
        }
        int room = blocks.size() + 1;
        List<Integer> colors =
                random.shuffled(IntStream.rangeClosed(1, COLORS).boxed().toList());
        int[] row = painted(
                size,
                blocks.stream()
                        .map(block -> new ArcBlock(block.from() + room, block.to() + room))
                        .toList(),
                5);
        for (int index = 0; index < blocks.size(); index++) {
            row[index] = colors.get(index);
        }
        return blocks.isEmpty() ? Optional.empty() : Optional.of(row);
    }

    static Optional<int[]> withPairs(SequentialRandom random, int size) {
        List<Integer> lengths = new ArrayList<>(List.of(2));
        int left = size - 4;
        while (left > 0) {
            int length = random.with(0.4) ? random.from(1, 3) : 0;
            if (length <= left) {
                lengths.add(length);
            }
            left -= length == 0 ? 1 : length + 2;
        }
        int[] row = new int[size];
        int from = 0;
        for (int length : random.shuffled(lengths)) {
            new ArcBlock(from, from + length).paint(row, colorBut(3, random));
            from += length == 0 ? 1 : length + 2;
        }
        return Optional.of(row);
    }

    static Optional<int[]> wallAndPixels(SequentialRandom random, int size) {
        int wall = random.with(0.5) ? 0 : size - 1;
        int[] row = new int[size];
        row[wall] = 5;
        List<Integer> indices = random.shuffled(
                IntStream.range(0, size).filter(index -> index != wall).boxed().toList());
        indices.subList(0, random.from(2, 4)).forEach(index -> row[index] = colorBut(5, random));
        return Optional.of(row);
    }

    static Optional<int[]> blockAndPixel(SequentialRandom random, int size) {
        int length = random.from(3, size - 5);
        int from = random.from(2, size - length - 2);
        int color = color(random);
        int[] row = new int[size];
        new ArcBlock(from, from + length).paint(row, color);
        row[random.with(0.5) ? from - 1 : from + length] = colorBut(color, random);
        return Optional.of(row);
    }

    static Optional<int[]> blockAndSeeds(SequentialRandom random, int size) {
        int length = random.from(2, 4);
        int from = random.from(2, size - length - 2);
        int[] row = new int[size];
        new ArcBlock(from, from + length).paint(row, 1);
        int sides = random.from(1, 3);
        row[from - 2] = (sides & 1) == 0 ? 0 : color(random);
        row[from + length + 1] = (sides & 2) == 0 ? 0 : color(random);
        return Optional.of(row);
    }

    static Optional<int[]> pattern(SequentialRandom random, int size) {
        int length = random.from(2, 5);
        int[] pattern = block(false, length, random);
        return 2 * length >= size
                ? Optional.empty()
                : Optional.of(ArcRule.row(size, index -> index < 2 * length ? pattern[index % length] : 0));
    }
}
