package org.waggle.common.episode;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Action;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Observation;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/**
 * The transcript of an episode. {@link Completion#EPISODE} stores it as JSON, with these names as keys.
 *
 * @param opening the first messages and the tool schemas
 * @param turns turn k is the k-th run of trained tokens in the completion
 * @param rewards the final rewards, by name
 * @param failure why the episode failed; empty if it did not
 */
public record Trajectory(ObjectNode opening, List<Turn> turns, Map<String, Double> rewards, End end, String failure) {
    /**
     * One action of the policy, with the environment's response.
     *
     * @param observations truncated to their token limit; the policy never sees the last turn's observations
     */
    public record Turn(Action action, List<Observation> observations, Map<String, Double> rewards) {}

    /** Why an episode ended. */
    public enum End {
        /** The environment ended the episode, or the policy called no tool. */
        TERMINATED,
        /** The environment truncated the episode. */
        TRUNCATED,
        /** The episode reached its turn limit. */
        MAX_TURNS,
        /** No further turn fitted into the limit on tokens. */
        MAX_TOKENS,
        /** The scripted actions ran out, or the environment's expert had no further action. */
        NO_ACTION,
        /** The environment threw, timed out or died. */
        FAILED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the transcript of a completion, if it is an episode. */
    public static Optional<Trajectory> of(Completion completion) {
        return Optional.ofNullable(completion.extra().get(Completion.EPISODE)).map(Trajectory::parse);
    }

    /**
     * Parses a stored transcript.
     *
     * @throws RunException if it is corrupt
     */
    public static Trajectory parse(String json) {
        try {
            return Json.as(Json.parse(json), Trajectory.class);
        } catch (JsonProcessingException e) {
            throw RunException.input("Cannot read an episode's transcript: %s", e.getOriginalMessage());
        }
    }

    /** Returns the last turn; empty if the episode ended before the first. */
    public Optional<Turn> lastTurn() {
        return turns.isEmpty() ? Optional.empty() : Optional.of(turns.get(turns.size() - 1));
    }

    /** Returns the names of the tools that were offered to the policy at the start of the episode. */
    public List<String> tools() {
        return Json.elements(opening.path(Chats.TOOLS))
                .map(tool -> Chats.function(tool).path("name").asText())
                .toList();
    }

    /**
     * Returns the actions and observations as chat messages, without the initial prompt or the last turn's
     * observations.
     */
    public ArrayNode messages() {
        ArrayNode messages = opening.arrayNode();
        for (int i = 0; i < turns.size(); i++) {
            messages.add(Chats.message(turns.get(i).action()));
            if (i + 1 < turns.size()) {
                turns.get(i).observations().forEach(observation -> messages.add(Chats.message(observation)));
            }
        }
        return messages;
    }
}
