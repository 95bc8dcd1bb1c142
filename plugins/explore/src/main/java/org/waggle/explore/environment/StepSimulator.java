package org.waggle.explore.environment;

import java.util.List;
import org.waggle.common.data.Seed;
import org.waggle.explore.environment.Simulator.Actor;
import org.waggle.explore.environment.Simulator.Spaces;

/** An environment with Gymnasium's {@code reset} and {@code step}. Episodes of several tasks may run at once. */
public interface StepSimulator extends Simulator {
    /** Starts an episode, which takes all its randomness from the seed. */
    Simulation reset(Seed seed);

    /** Returns the number of steps after which an episode is truncated. */
    default int maxSteps() {
        return 1000;
    }

    @Override
    default List<Playout> run(List<? extends Actor> actors) {
        return actors.stream().map(this::run).toList();
    }

    private Playout run(Actor actor) {
        Simulation simulation = reset(actor.seed());
        Recorder recorder = new Recorder(actor, spaces(), simulation.observation());
        boolean done = false;
        while (!done && recorder.time() < maxSteps()) {
            Outcome outcome = simulation.step(recorder.act());
            recorder.add(simulation.observation(), outcome.reward(), outcome.auxiliaryReward());
            done = outcome.done();
        }
        return recorder.finish(simulation.behavior(), simulation.image());
    }

    /** One episode. The arrays that it returns must not change afterwards. */
    interface Simulation {
        /** Returns the current observation. */
        double[] observation();

        /** Applies an action; see {@link Spaces}. */
        Outcome step(double[] action);

        /** Returns the hand-made behavior descriptor of the finished episode. */
        default double[] behavior() {
            return observation();
        }

        /** Returns the view of the final state from which a behavior descriptor is learned, with values near [0, 1]. */
        default double[] image() {
            return observation();
        }
    }

    /**
     * The result of a step.
     *
     * @param reward the true reward
     * @param auxiliaryReward a heuristic reward, which only BARFI uses
     */
    record Outcome(double reward, double auxiliaryReward, boolean done) {}
}
