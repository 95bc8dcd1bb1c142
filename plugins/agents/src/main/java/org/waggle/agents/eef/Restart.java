package org.waggle.agents.eef;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.episode.Trajectory.Turn;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Episode;

/**
 * An episode that starts partway through an expert's trajectory. The replayed turns become part of the episode's
 * initial messages, and their rewards are added to the episode's final rewards.
 *
 * @param replayed number of the expert's turns that {@code episode} has taken
 */
record Restart(Episode episode, Trajectory expert, boolean expertSucceeded, int replayed, Seed seed)
        implements Episode {
    /**
     * Replays the expert's actions, and validates that the environment returns the observations that the expert saw.
     */
    void replay() {
        requireSame(Chats.tree(episode.opening()).equals(expert.opening()), "the opening");
        for (int i = 0; i < replayed; i++) {
            Turn turn = expert.turns().get(i);
            requireSame(episode.step(turn.action()).observations().equals(turn.observations()), "turn " + (i + 1));
        }
    }

    private static void requireSame(boolean isSame, String part) {
        if (!isSame) {
            throw RunException.input(
                    "Cannot replay the expert's episode: %s differs (the environment must be deterministic given its"
                            + " seed)",
                    part);
        }
    }

    @Override
    public Chat opening() {
        return new Chat(after(replayed).toString());
    }

    /** Returns the conversation after a number of the expert's turns. */
    ObjectNode after(int turns) {
        ObjectNode chat = expert.opening().deepCopy();
        ArrayNode messages = chat.withArray(Chats.MESSAGES);
        for (Turn turn : expert.turns().subList(0, turns)) {
            messages.add(Chats.message(turn.action()));
            turn.observations().forEach(observation -> messages.add(Chats.message(observation)));
        }
        return chat;
    }

    @Override
    public Outcome step(Action action) {
        return episode.step(action);
    }

    @Override
    public Map<String, Double> finish() {
        Map<String, Double> rewards = new TreeMap<>(episode.finish());
        expert.turns()
                .subList(0, replayed)
                .forEach(turn -> turn.rewards().forEach((name, value) -> rewards.merge(name, value, Double::sum)));
        return rewards;
    }

    @Override
    public void close() {
        episode.close();
    }
}
