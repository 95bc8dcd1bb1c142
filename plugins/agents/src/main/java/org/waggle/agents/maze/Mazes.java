package org.waggle.agents.maze;

import java.util.Map;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.testbeds.SampledTask;

/** Problems for the {@link Maze} environment. Held-out layouts never occur in training. */
@Doc("Layouts for the maze environment: a grid with a start, a key and an exit.")
public record Mazes(
        @Default("4") @Doc("Side length of the grid, from 3 to 9.")
        int side,

        @Default("''")
        @Doc("Fixed cells of the key and the exit, such as 03,22, so that only the start varies. Empty varies all"
                + " three.")
        String goals,

        @Default("256") @Doc("Number of held-out problems.") long heldOut,

        @Default("0.2") @Doc("Share of all layouts that is never trained on, in (0, 0.5].")
        double heldOutShare)
        implements SampledTask {
    public Mazes {
        Check.that(side >= 3 && side <= 9, "side", side, "must be from 3 to 9");
        SampledTask.check(heldOut, heldOutShare, 0);
        Check.that(
                goals.matches("|([0-%1$d]{2}),(?!\\1)[0-%1$d]{2}".formatted(side - 1)),
                "goals",
                goals,
                "must be two different cells of the grid, such as 01,22");
    }

    @Override
    public String draws() {
        return "maze";
    }

    @Override
    public Problem sample(Seed seed, Split split) {
        Layout maze = question(seed, split, each -> Layout.sample(side, goals, each));
        return new Problem(
                maze.toString(), maze.toString(), String.valueOf(maze.start().towards(maze.key())), Map.of());
    }
}
