package org.waggle.common.spi;

import java.util.List;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;

/** An episode of tool calls, which run in order. As in TRL, a turn without a call ends it. */
public abstract class ToolEpisode implements Episode {
    private final Chat opening;
    private final List<String> tools;

    /** Creates an episode whose tools are defined by the tool schemas in {@code opening}. */
    protected ToolEpisode(Chat opening) {
        this.opening = opening;
        this.tools = Chats.toolNames(opening);
    }

    /**
     * Runs a well-formed call of a defined tool.
     *
     * @throws RunException to fail the episode, as when a server is down
     * @throws Exception any other, which the policy observes as an error
     */
    protected abstract Observation call(ToolCall call) throws Exception;

    @Override
    public Chat opening() {
        return opening;
    }

    @Override
    public Outcome step(Action action) {
        return action.calls().isEmpty()
                ? Outcome.TERMINATED
                : Outcome.of(action.calls().stream().map(this::observe).toList());
    }

    private Observation observe(ToolCall call) {
        if (!call.error().isEmpty()) {
            return error(call, call.error());
        }
        if (!tools.contains(call.name())) {
            return error(call, "unknown tool %s; available: %s".formatted(call.name(), String.join(", ", tools)));
        }
        try {
            return call(call);
        } catch (RunException e) {
            throw e;
        } catch (Exception e) {
            return error(call, e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    /** Returns the observation for an error message. */
    protected Observation error(ToolCall call, String message) {
        return Observation.error(call.name(), "Error: " + message);
    }
}
