package org.waggle.remote.openenv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/** Converts turns to OpenEnv's actions, and its responses to outcomes. */
record OpenEnvMessages(OpenEnv settings) {
    private static final String DATA = "data";
    private static final String NO_FIELDS = "{}";
    private static final List<String> TASK_FIELDS =
            List.of("task", "instruction", "instructions", "prompt", "question", "problem", "goal", "objective");
    static final String REWARD = "reward";

    /** Returns the action for a turn's text; empty if it should be a JSON object and is not. */
    Optional<ObjectNode> action(String text) {
        if (!settings.actionField().isEmpty()) {
            return Optional.of(JsonNodeFactory.instance.objectNode().put(settings.actionField(), text));
        }
        return Json.tryParse(text).filter(JsonNode::isObject).map(ObjectNode.class::cast);
    }

    /**
     * Returns a problem's conversation, followed by the first observation.
     *
     * @param reset the response to the reset
     * @param tools schemas of the tools that the policy is offered
     * @throws RunException if the task can only be in metadata that the policy does not see
     */
    Chat opening(Problem problem, JsonNode reset, List<String> tools) {
        JsonNode result = result("reset", reset);
        Chat prompt = Chats.of(problem);
        String first = text(result);
        if (first.equals(NO_FIELDS)) {
            String task = task(result.at("/observation/metadata"), prompt);
            first = task.isEmpty() && tools.isEmpty() ? NO_FIELDS : task;
        }
        return first.isEmpty()
                ? prompt
                : Chats.appended(prompt, "\n\n", settings.service().redactTask(first));
    }

    /** Returns what metadata adds to a prompt. It may hold the solution, so only texts named like a task count. */
    private String task(JsonNode metadata, Chat prompt) {
        String said = Chats.tree(prompt).path(Chats.MESSAGES).findValues(Chats.CONTENT).stream()
                .map(content -> content.isContainerNode() ? content.toString() : content.asText(""))
                .collect(Collectors.joining());
        String task = TASK_FIELDS.stream()
                .map(metadata::path)
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .filter(text -> !said.contains(text))
                .distinct()
                .collect(Collectors.joining("\n\n"));
        if (said.isBlank() && task.isBlank() && !metadata.isEmpty()) {
            throw failure(
                    "the policy would see no task, since the prompt is empty and the first observation has only"
                            + " metadata; give the rows a prompt, or set observation-field to one of ",
                    metadata.properties().stream()
                            .map(field -> "metadata." + field.getKey())
                            .collect(Collectors.joining(", ")));
        }
        return task;
    }

    /**
     * Returns an action's validation errors as an observation. Throws instead if they suggest that the recipe's
     * {@code action-field} is wrong.
     */
    Outcome outcome(ValidationErrors rejection) {
        if (settings.actionField().isEmpty() || rejection.concernsOnly(settings.actionField())) {
            return rejected(settings.service().redact(rejection.describe()));
        }
        throw failure("step failed: ", rejection.describe() + " (compare action-field with the server's /schema)");
    }

    /** Returns the outcome of a step whose action the server has accepted. */
    Outcome outcome(JsonNode response) {
        JsonNode result = result("step", response);
        boolean done = result.path("done").asBoolean();
        String text = settings.service().redactResult(text(result));
        List<Observation> observations = done && text.isEmpty() ? List.of() : List.of(Observation.user(text));
        return new Outcome(observations, rewards(result), done, false);
    }

    static Outcome rejected(String reason) {
        return Outcome.of(List.of(new Observation("user", "", "Error: " + reason, true)));
    }

    /**
     * Returns the data of a response, with its observation.
     *
     * @throws RunException if the response is an error
     */
    JsonNode result(String request, JsonNode response) {
        ValidationErrors rejection = ValidationErrors.of(response);
        if (!rejection.errors().isEmpty()) {
            throw failure(request + " failed: a value in the environment is invalid: ", rejection.describe());
        }
        if (ValidationErrors.isUnreportable(response)) {
            throw failure(
                    request + " failed: a validator of the environment or of the whole action raised an exception"
                            + " that the server cannot report (raise PydanticCustomError in it): ",
                    response.path(DATA).path("message").asText());
        }
        if (!OpenEnvSession.errorCode(response).isEmpty()) {
            throw failure(
                    request + " failed: ", response.path(DATA).path("message").asText());
        }
        if (!response.path(DATA).path("observation").isObject()) {
            throw failure("the response to %s has no observation: ".formatted(request), response);
        }
        return response.path(DATA);
    }

    private String text(JsonNode result) {
        ObjectNode observation = (ObjectNode) result.path("observation");
        if (settings.observationField().isEmpty()) {
            return observation.deepCopy().without("metadata").toString();
        }
        JsonNode field = observation.at("/" + settings.observationField().replace('.', '/'));
        if (field.isMissingNode()) {
            throw failure(
                    "the observation has no %s (observation-field); its fields are "
                            .formatted(settings.observationField()),
                    observation.properties().stream().map(Map.Entry::getKey).collect(Collectors.joining(", ")));
        }
        return field.isContainerNode() ? field.toString() : field.asText("");
    }

    Map<String, Double> rewards(JsonNode result) {
        JsonNode reward = result.path(REWARD);
        if (reward.isNumber() || reward.isBoolean()) {
            return Map.of(REWARD, reward.asDouble());
        }
        if (reward.isNull() || reward.isMissingNode()) {
            return Map.of();
        }
        throw failure("the reward is not a number: ", reward);
    }

    RunException failure(String reason, Object fromServer) {
        return OpenEnvSession.failure(
                settings.service(), reason + settings.service().excerpt(fromServer.toString()));
    }
}
