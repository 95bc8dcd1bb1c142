package org.waggle.gym.task;

import java.util.ArrayList;
import java.util.List;

/** A run of nonzero cells, from {@code from} inclusive to {@code to} exclusive. */
record ArcBlock(int from, int to) {
    int length() {
        return to - from;
    }

    /** Returns a row's blocks from left to right. */
    static List<ArcBlock> of(int[] row) {
        List<ArcBlock> blocks = new ArrayList<>();
        int from = -1;
        for (int index = 0; index <= row.length; index++) {
            boolean isIn = index < row.length && row[index] != 0;
            if (isIn && from < 0) {
                from = index;
            } else if (!isIn && from >= 0) {
                blocks.add(new ArcBlock(from, index));
                from = -1;
            }
        }
        return blocks;
    }

    static ArcBlock only(int[] row) {
        List<ArcBlock> blocks = of(row);
        GymJson.require(blocks.size() == 1, "input");
        return blocks.get(0);
    }

    void paint(int[] row, int color) {
        for (int index = from; index < to; index++) {
            row[index] = color;
        }
    }
}
