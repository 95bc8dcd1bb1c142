package org.waggle.explore.environment;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** A control environment. To write an environment in Java, implement {@link StepSimulator}. */
public interface Simulator extends Component {
    /** Returns the sizes of observations and actions. */
    Spaces spaces();

    /** Runs one episode for each actor, and returns them in order. Each depends only on its actor. */
    List<Playout> run(List<? extends Actor> actors);

    /**
     * The sizes of an environment.
     *
     * @param observations values in an observation
     * @param actions number of choices if they are discrete, or else of values in an action
     * @param discrete whether an action is one index; otherwise its values are in [-1, 1]
     */
    record Spaces(int observations, int actions, boolean discrete) implements Serializable {
        public Spaces {
            Check.that(observations >= 1, "observation size", observations, "must be >= 1");
            Check.that(actions >= 1, "action size", actions, "must be >= 1");
        }
    }

    /** A policy in one episode. */
    interface Actor extends Serializable {
        /** Returns the seed of the environment. */
        Seed seed();

        /** Returns the action at a time step, from 0. */
        double[] act(double[] observation, int time);
    }
}
