package org.waggle.explore.environment;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Seed;
import org.waggle.explore.environment.Simulator.Spaces;

/**
 * A 5 × 5 grid with one-hot observations and four moves, from one corner to the opposite one. The goal's reward is 1,
 * and each step costs 0.01, so the best return is 0.92.
 */
@Doc("A 5 x 5 grid with a goal in the far corner, 30 steps, and a heuristic reward.")
public record GridWorld(
        @Default("helpful")
        @Doc("The auxiliary reward: helpful pays for progress to the goal, misleading for being in the center.")
        Heuristic heuristic)
        implements StepSimulator {
    private static final int SIDE = 5;
    private static final int GOAL = SIDE * SIDE - 1;
    private static final int CENTER = GOAL / 2;
    private static final double STEP_COST = 0.01;
    private static final double BONUS = 0.5;
    private static final int[][] MOVES = {{1, 0}, {0, 1}, {-1, 0}, {0, -1}};

    /** The kinds of auxiliary reward. */
    public enum Heuristic {
        HELPFUL,
        MISLEADING
    }

    @Override
    public Spaces spaces() {
        return new Spaces(SIDE * SIDE, MOVES.length, true);
    }

    @Override
    public int maxSteps() {
        return 30;
    }

    @Override
    public Simulation reset(Seed seed) {
        return new Walk();
    }

    private final class Walk implements Simulation {
        private int x;
        private int y;

        private int cell() {
            return y * SIDE + x;
        }

        @Override
        public double[] observation() {
            double[] oneHot = new double[SIDE * SIDE];
            oneHot[cell()] = 1;
            return oneHot;
        }

        @Override
        public Outcome step(double[] action) {
            int[] move = MOVES[(int) action[0]];
            int before = x + y;
            x = Math.max(0, Math.min(SIDE - 1, x + move[0]));
            y = Math.max(0, Math.min(SIDE - 1, y + move[1]));
            int earned = switch (heuristic) {
                case HELPFUL -> x + y - before;
                case MISLEADING -> cell() == CENTER ? 1 : 0;
            };
            return new Outcome((cell() == GOAL ? 1 : 0) - STEP_COST, BONUS * earned, cell() == GOAL);
        }
    }
}
