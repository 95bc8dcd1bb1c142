package org.waggle.remote.openenv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.spi.Episode;

/** An episode in one session. The first observation follows the problem's prompt. */
final class OpenEnvEpisode implements Episode {
    private final OpenEnvMessages messages;
    private final OpenEnvSession session;
    private final Chat opening;
    private final Optional<ServerTools> tools;

    /** Resets the session's environment. */
    OpenEnvEpisode(OpenEnvMessages messages, OpenEnvSession session, Problem problem, ObjectNode resetArguments) {
        this.messages = messages;
        this.session = session;
        OpenEnv settings = messages.settings();
        JsonNode reset = session.request("reset", resetArguments);
        List<String> schemas =
                settings.offerTools() && settings.actionField().isEmpty() ? ServerTools.schemas(session) : List.of();
        Chat prompt = messages.opening(problem, reset, schemas);
        this.opening = schemas.isEmpty() ? prompt : Chats.withTools(prompt, schemas);
        this.tools = schemas.isEmpty() ? Optional.empty() : Optional.of(new ServerTools(opening, messages, session));
    }

    @Override
    public Chat opening() {
        return opening;
    }

    /**
     * Sends a turn to the server. If the server has tools, they handle the turn, unless it has no tool calls and its
     * text is a raw MCP action, which is sent unchanged.
     */
    @Override
    public Outcome step(Action action) {
        Optional<ObjectNode> data = messages.action(action.answer());
        if (tools.isPresent()
                && (!action.calls().isEmpty()
                        || data.filter(OpenEnvEpisode::isMcpAction).isEmpty())) {
            return tools.get().step(action);
        }
        return data.map(this::send).orElseGet(() -> OpenEnvMessages.rejected("the action must be a JSON object"));
    }

    private static boolean isMcpAction(ObjectNode action) {
        return action.has("tool_name") || action.path("type").asText().equals("list_tools");
    }

    private Outcome send(ObjectNode action) {
        JsonNode response = session.request("step", action);
        if (ValidationErrors.isUnreportable(response) && failsAFieldValidator(action)) {
            // The server has discarded the environment, so the episode cannot continue.
            return new Outcome(OpenEnvMessages.rejected("the action is invalid").observations(), Map.of(), true, false);
        }
        ValidationErrors rejection = ValidationErrors.of(response);
        return isOf(action, rejection) ? messages.outcome(rejection) : messages.outcome(response);
    }

    /**
     * Returns whether validation errors were caused by the action, and not by the environment's code. If the errors do
     * not quote the action, a validator may have changed the value, so the server validates the action again without
     * running it.
     */
    private boolean isOf(ObjectNode action, ValidationErrors rejection) {
        return rejection.quotes(action)
                || (!rejection.errors().isEmpty()
                        && ValidationErrors.of(session.request("step", ValidationErrors.unrunnable(action)))
                                .goesBeyondMetadata());
    }

    /**
     * Returns whether the action itself makes a field validator throw. Closes this session, and validates the action in
     * a new session without running it, which rules out the environment as the cause.
     */
    private boolean failsAFieldValidator(ObjectNode action) {
        session.close();
        try (OpenEnvSession probe = messages.settings().admitted()) {
            return ValidationErrors.isUnreportable(probe.request("step", ValidationErrors.unrunnable(action)));
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
