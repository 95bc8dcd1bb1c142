package org.waggle.executor.rollout.episode;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.episode.Trajectory.End;
import org.waggle.common.episode.Trajectory.Turn;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.executor.call.guard.Guarded;

/** Runs one episode: an agent and an environment take turns until either ends it. */
public final class EpisodeLoop {
    private final Guarded<Environment> environment;
    private final int maxTurns;
    private final Agent agent;
    private final List<Turn> turns = new ArrayList<>();
    private @Nullable Episode opened;
    private int truncatedObservations;

    /** A loop for a single call of {@link #run}. */
    public EpisodeLoop(Guarded<Environment> environment, int maxTurns, Agent agent) {
        this.environment = environment;
        this.maxTurns = maxTurns;
        this.agent = agent;
    }

    /**
     * Opens, plays and closes the episode. If the environment fails, the transcript so far is returned with the reason.
     *
     * @param group see {@link Environment#open}
     * @throws RunException for failures of the machine or of Waggle
     */
    public Trajectory run(Problem problem, Seed group, int sample) {
        String about = "problem %s, sample %d".formatted(problem.id(), sample);
        ObjectNode opening = Chats.tree(Chats.of(problem));
        try (GuardedEpisode episode = GuardedEpisode.open(environment, about, problem, group, sample)) {
            opened = episode.episode();
            Chat chat = episode.opening();
            opening = Chats.tree(chat);
            agent.start(episode, chat);
            End end = takeTurns(episode);
            return new Trajectory(opening, turns, episode.finish(), end, "");
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return new Trajectory(opening, turns, Map.of(), End.FAILED, String.valueOf(e.getMessage()));
        }
    }

    private End takeTurns(Episode episode) {
        List<Observation> observations = List.of();
        while (turns.size() < maxTurns) {
            Optional<Action> action = agent.act(observations);
            if (action.isEmpty()) {
                return agent.limit();
            }
            // Recorded first, so that the transcript shows the action that a failure follows.
            turns.add(new Turn(action.get(), List.of(), Map.of()));
            Outcome outcome = episode.step(action.get());
            observations = outcome.observations().stream().map(this::truncated).toList();
            turns.set(turns.size() - 1, new Turn(action.get(), observations, outcome.rewards()));
            agent.observe(turns.get(turns.size() - 1));
            if (outcome.terminated() || outcome.truncated()) {
                return outcome.terminated() ? End.TERMINATED : End.TRUNCATED;
            }
        }
        return End.MAX_TURNS;
    }

    private Observation truncated(Observation whole) {
        Observation seen = agent.truncated(whole);
        truncatedObservations += seen.equals(whole) ? 0 : 1;
        return seen;
    }

    /** Returns the number of observations that were truncated for the agent. */
    int truncatedObservations() {
        return truncatedObservations;
    }

    /** Returns the environment's own episode, if it could be opened. */
    Optional<Episode> episode() {
        return Optional.ofNullable(opened);
    }
}
