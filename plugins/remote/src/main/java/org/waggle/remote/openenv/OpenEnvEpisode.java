package org.waggle.remote.openenv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.spi.Episode;

/** An episode in one session. The first observation follows the problem's prompt. */
final class OpenEnvEpisode implements Episode {
    private final Messages messages;
    private final Session session;
    private final Chat opening;

    /** Resets the session's environment. */
    OpenEnvEpisode(Messages messages, Session session, Problem problem, ObjectNode resetArguments) {
        this.messages = messages;
        this.session = session;
        String first = messages.firstObservation(session.request("reset", resetArguments));
        this.opening = first.isEmpty() ? Chats.of(problem) : Chats.appended(Chats.of(problem), "\n\n", first);
    }

    @Override
    public Chat opening() {
        return opening;
    }

    @Override
    public Outcome step(Action action) {
        return messages.action(action.answer())
                .map(data -> messages.outcome(session.request("step", data)))
                .orElseGet(() -> Messages.rejected("the action must be a JSON object"));
    }

    @Override
    public void close() {
        session.close();
    }
}
