package org.waggle.executor.rollout.episode;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.spi.Episode;

/** Chooses the actions of one episode: the policy, the environment's expert, or a script. */
public interface Agent {
    /** Called before the first turn, with the episode and the environment's opening messages. */
    void start(Episode episode, Chat opening);

    /**
     * Returns the next action, or nothing to end the episode.
     *
     * @param observations the results of the previous action; empty before the first
     */
    Optional<Action> act(List<Observation> observations);

    /** Receives a finished turn, with its observations and rewards. */
    default void observe(Trajectory.Turn turn) {}

    /** Returns why {@link #act} returned nothing. */
    default Trajectory.End limit() {
        return Trajectory.End.NO_ACTION;
    }

    /** Returns an observation as this agent will see it. */
    default Observation truncated(Observation observation) {
        return observation;
    }
}
