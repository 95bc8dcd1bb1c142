package org.waggle.common.spi;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Outcome;

/**
 * One rollout in an {@link Environment}. Its methods are called one at a time, but not always on the same thread. After
 * a timeout, {@link #close} may be called while the late call still runs.
 */
public interface Episode extends AutoCloseable {
    /** Returns the first messages and the tool schemas; {@link org.waggle.common.episode.Chats} builds them. */
    Chat opening();

    /** Applies the policy's turn. */
    Outcome step(Action action);

    /** Returns the finite final rewards by name. Called once after the last turn, unless the episode failed. */
    default Map<String, Double> finish() {
        return Map.of();
    }

    /** Returns an expert's next action, if the environment has an expert. SFT phases train on the expert's episodes. */
    default Optional<Action> expertAction() {
        return Optional.empty();
    }

    @Override
    default void close() {}
}
