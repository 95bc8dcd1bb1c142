package org.waggle.agents.eef;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Action;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.episode.Trajectory.End;
import org.waggle.common.episode.Trajectory.Turn;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Episode;
import org.waggle.common.storage.Json;

/** Plays an expert's episode: the actions in a column of the problem, or those of the environment's own expert. */
record Expert(String column, int maxTurns) {
    /** Returns the transcript, which has at least one turn. */
    Trajectory play(Problem problem, Episode episode) {
        ObjectNode opening = Chats.tree(episode.opening());
        List<Action> script = column.isEmpty() ? List.of() : script(problem);
        List<Turn> turns = new ArrayList<>();
        End end = End.MAX_TURNS;
        while (end == End.MAX_TURNS && turns.size() < maxTurns) {
            Optional<Action> action = column.isEmpty()
                    ? episode.expertAction()
                    : script.stream().skip(turns.size()).findFirst();
            end = action.map(next -> step(episode, next, turns)).orElse(End.NO_ACTION);
        }
        if (turns.isEmpty()) {
            throw RunException.input(
                    "Missing value: the expert's actions (set allocator.column to a column that lists them)");
        }
        return new Trajectory(opening, turns, episode.finish(), end, "");
    }

    private static End step(Episode episode, Action action, List<Turn> turns) {
        Outcome outcome = episode.step(action);
        turns.add(new Turn(action, outcome.observations(), outcome.rewards()));
        return outcome.terminated() ? End.TERMINATED : outcome.truncated() ? End.TRUNCATED : End.MAX_TURNS;
    }

    private List<Action> script(Problem problem) {
        String json = problem.extra().get(column);
        if (json == null) {
            throw RunException.input(
                    "Missing value: %s (map the expert's actions to this name in task.columns)", column);
        }
        JsonNode actions = Json.tryParse(json)
                .orElseThrow(
                        () -> RunException.input("Invalid %s: %.200s (must be a JSON list of actions)", column, json));
        Check.that(actions.isArray(), column, json, "must be a list of actions");
        return Json.elements(actions).map(this::action).toList();
    }

    private Action action(JsonNode entry) {
        if (entry.isTextual()) {
            return new Action(entry.textValue());
        }
        Check.that(
                entry.path("name").isTextual() && entry.path("arguments").isObject(),
                column,
                entry,
                "each action must be a text or a tool call {name, arguments}");
        return new Action(
                "",
                List.of(new ToolCall(
                        entry.path("name").asText(), entry.path("arguments").toString())));
    }
}
