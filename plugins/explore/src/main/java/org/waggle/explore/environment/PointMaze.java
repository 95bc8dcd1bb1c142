package org.waggle.explore.environment;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Seed;
import org.waggle.explore.environment.Simulator.Spaces;

/**
 * A point in the unit square, which two walls divide into a winding corridor. It observes its position, starts at the
 * bottom left and sets its velocity. A step is rewarded only inside a goal: with 1 at its center, falling linearly to 0
 * at its edge. The image shows the point as a blob in 16 × 16 pixels.
 */
@Doc("A maze with sparse rewards: a point moves for 50 steps, and is rewarded while it is in one of two small goals.")
public record PointMaze() implements StepSimulator {
    private static final double SPEED = 0.06;
    private static final double GOAL_RADIUS = 0.05;
    private static final double[][] GOALS = {{0.8, 0.15}, {0.35, 0.5}};
    /** The horizontal walls, each as y, start x and end x. */
    private static final double[][] WALLS = {{0.33, 0, 0.7}, {0.66, 0.3, 1}};

    private static final int STEPS = 50;
    private static final int SIDE = 16;
    private static final double BLOB_RADIUS = 0.1;

    @Override
    public Spaces spaces() {
        return new Spaces(2, 2, false);
    }

    @Override
    public Simulation reset(Seed seed) {
        return new Point();
    }

    private static final class Point implements Simulation {
        private double x = 0.1;
        private double y = 0.1;
        private int time;

        @Override
        public double[] observation() {
            return new double[] {2 * x - 1, 2 * y - 1};
        }

        @Override
        public Outcome step(double[] action) {
            x = inside(x + SPEED * action[0]);
            double next = inside(y + SPEED * action[1]);
            y = blocks(next) ? y : next;
            time++;
            return new Outcome(reward(), 0, time == STEPS);
        }

        private static double inside(double coordinate) {
            return Math.max(0, Math.min(Math.nextDown(1.0), coordinate));
        }

        private boolean blocks(double next) {
            for (double[] wall : WALLS) {
                if ((y < wall[0]) != (next < wall[0]) && x >= wall[1] && x <= wall[2]) {
                    return true;
                }
            }
            return false;
        }

        private double reward() {
            double reward = 0;
            for (double[] goal : GOALS) {
                double distance = Math.sqrt((x - goal[0]) * (x - goal[0]) + (y - goal[1]) * (y - goal[1]));
                reward = Math.max(reward, 1 - distance / GOAL_RADIUS);
            }
            return reward;
        }

        @Override
        public double[] behavior() {
            return new double[] {x, y};
        }

        @Override
        public double[] image() {
            double[] columns = blob(x);
            double[] rows = blob(y);
            double[] pixels = new double[SIDE * SIDE];
            Arrays.setAll(pixels, pixel -> rows[pixel / SIDE] * columns[pixel % SIDE]);
            return pixels;
        }

        private static double[] blob(double center) {
            return IntStream.range(0, SIDE)
                    .mapToDouble(pixel -> ((pixel + 0.5) / SIDE - center) / BLOB_RADIUS)
                    .map(distance -> Math.exp(-distance * distance / 2))
                    .toArray();
        }
    }
}
