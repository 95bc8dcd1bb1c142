package org.waggle.executor.rollout.episode;

import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.executor.call.guard.Guarded;

/** Reads the messages with which an environment opens an episode, without playing any turn. */
public final class Openings {
    private Openings() {}

    /**
     * Returns an episode's opening messages, by opening the episode and closing it again. The parameters are those of
     * {@link Environment#open}.
     *
     * @throws org.waggle.common.failure.RunException if the environment fails
     */
    public static Chat of(Guarded<Environment> environment, Problem problem, Seed group, int sample) {
        try (Episode episode =
                GuardedEpisode.open(environment, "opening problem " + problem.id(), problem, group, sample)) {
            return episode.opening();
        }
    }
}
