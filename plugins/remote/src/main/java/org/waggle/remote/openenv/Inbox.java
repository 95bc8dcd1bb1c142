package org.waggle.remote.openenv;

import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.executor.call.http.Service;

/** Collects a WebSocket's messages, within limits. It keeps reading while the policy generates, to answer pings. */
final class Inbox implements WebSocket.Listener {
    private final BlockingQueue<Entry> entries = new LinkedBlockingQueue<>();
    private final StringBuilder partial = new StringBuilder();

    /** A message, or the reason why none will follow. */
    record Entry(String text, boolean isEnd) {
        static Entry end(String reason) {
            return new Entry(reason, true);
        }
    }

    /** Waits for the next entry; empty after the timeout. */
    Optional<Entry> next(Duration timeout) {
        try {
            return Optional.ofNullable(entries.poll(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    static RunException interrupted(InterruptedException cause) {
        return RunException.interrupted(
                FailureKind.INTERNAL, "Cannot continue: interrupted while waiting for OpenEnv", cause);
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
        if (partial.length() + part.length() > Service.MAX_RESPONSE_SIZE) {
            abort(socket, "the server sent more than %,d characters".formatted(Service.MAX_RESPONSE_SIZE));
        } else if (!entries.isEmpty()) {
            abort(socket, "the server sent a message that was not requested");
        } else {
            partial.append(part);
            if (last) {
                entries.add(new Entry(partial.toString(), false));
                partial.setLength(0);
            }
            socket.request(1);
        }
        return null;
    }

    private void abort(WebSocket socket, String reason) {
        entries.add(Entry.end(reason));
        socket.abort();
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
        entries.add(Entry.end("the connection closed with code %d %s".formatted(status, reason)));
        return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
        entries.add(Entry.end("the connection failed: " + OneLine.ofRoot(error)));
    }
}
