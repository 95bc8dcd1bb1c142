package org.waggle.agents.maze;

import java.util.Map;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.testbeds.DrawnTask;

/** Problems for the {@link Maze} environment. Held-out layouts never occur in training. */
@Doc("Layouts for the maze environment: a grid with a start, a key and an exit.")
public record Mazes(
        @Default("4") @Doc("Side length of the grid, from 3 to 9.")
        int side,

        @Default("''")
        @Doc("One layout to train on, as size,key,exit,start, such as 6,05,50,00; nothing is then held out. Empty"
                + " generates layouts.")
        String layout,

        @Default("256") @Doc("Number of held-out problems.") long heldOut,

        @Default("0.2") @Doc("Share of all layouts that is never trained on, in (0, 0.5].")
        double heldOutShare)
        implements DrawnTask {
    /** Validates the keys. */
    public Mazes {
        Check.that(side >= 3 && side <= 9, "side", side, "must be from 3 to 9");
        DrawnTask.check(heldOut, heldOutShare, 0);
        if (!layout.isEmpty()) {
            Layout.parse(layout);
            heldOut = 0;
        }
    }

    @Override
    public String draws() {
        return "maze";
    }

    @Override
    public double demonstrationNoise() {
        return 0;
    }

    @Override
    public Problem drawn(Seed seed, Split split) {
        Layout maze = layout.isEmpty() ? question(seed, split, each -> Layout.drawn(side, each)) : Layout.parse(layout);
        return new Problem(
                maze.toString(), maze.toString(), String.valueOf(maze.start().towards(maze.key())), Map.of());
    }
}
