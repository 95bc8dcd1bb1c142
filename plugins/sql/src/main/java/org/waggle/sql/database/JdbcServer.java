package org.waggle.sql.database;

import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeException;
import dev.failsafe.RetryPolicy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;

/** Limits this JVM's concurrent connections to one JDBC server, and retries refused connections. */
final class JdbcServer {
    private static final Map<Key, JdbcServer> SERVERS = new ConcurrentHashMap<>();

    /** SQLSTATE classes of a failed connection, a server without resources, and its start or shutdown. */
    private static final List<String> OF_SERVER = List.of("08", "53", "57P");

    /** Matches the out-of-connections errors of PostgreSQL, MySQL and Oracle. */
    private static final Pattern FULL =
            Pattern.compile("(?i)too many|connection slots|max_\\w*connections|maximum number of");

    private static final Duration FIRST_CONTACT = Duration.ofSeconds(5);

    private final JdbcUrl url;
    private final Slots slots;
    private final Deadline deadline;
    private volatile boolean hasAnswered;

    private record Key(String url, SqlLimits limits) {}

    /** A connection was refused for a possibly transient reason. */
    private static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refusal(String reason) {
            super(reason);
        }
    }

    private JdbcServer(Key key) {
        url = new JdbcUrl(key.url());
        slots = new Slots(key.limits().maxConnections());
        deadline = new Deadline(url.toString(), key.limits());
    }

    static JdbcServer of(String url, SqlLimits limits) {
        return SERVERS.computeIfAbsent(new Key(url, limits), JdbcServer::new);
    }

    /**
     * Runs work on a fresh connection, retrying refusals with backoff. Retries end sooner if the server has never
     * responded, since its URL may be mistyped.
     */
    <T> T withConnection(ConnectionWork<Connection, T> work) throws QueryException {
        AtomicLong waitedMillis = new AtomicLong();
        RetryPolicy<T> refusals = RetryPolicy.<T>builder()
                .handle(Refusal.class)
                .abortOn(
                        failure -> waitedMillis.get() >= (hasAnswered ? deadline.duration() : FIRST_CONTACT).toMillis())
                .withBackoff(Duration.ofMillis(50), Duration.ofSeconds(2))
                .withMaxRetries(-1)
                .onRetryScheduled(
                        retry -> waitedMillis.addAndGet(retry.getDelay().toMillis()))
                .build();
        try {
            return Failsafe.with(refusals).get(() -> slots.run(deadline, () -> on(work)));
        } catch (Refusal e) {
            throw RunException.input(
                    "Cannot connect to %s: %s (tried for %d s; each executor opens up to limits.max-connections)",
                    url, String.valueOf(e.getMessage()), waitedMillis.get() / 1000);
        } catch (FailsafeException e) {
            if (e.getCause() instanceof QueryException invalid) {
                throw invalid;
            }
            throw e.getCause() instanceof InterruptedException stop ? deadline.interrupted(stop) : e;
        }
    }

    private <T> T on(ConnectionWork<Connection, T> work) throws QueryException {
        try (Connection connection = connect()) {
            return work.on(connection);
        } catch (SQLException e) {
            if (isOfServer(e)) {
                throw RunException.input("Cannot query %s: %s", url, reason(e));
            }
            throw new QueryException(reason(e));
        }
    }

    private Connection connect() {
        try {
            Connection connection = url.connect();
            hasAnswered = true;
            return connection;
        } catch (SQLException e) {
            boolean isFull = FULL.matcher(reason(e)).find();
            if (isFull) {
                hasAnswered = true;
            }
            if (isFull || isOfServer(e) || e instanceof SQLTransientException) {
                throw new Refusal(reason(e));
            }
            throw RunException.input("Cannot connect to %s: %s", url, reason(e));
        }
    }

    private static boolean isOfServer(SQLException failure) {
        return OF_SERVER.stream().anyMatch(Objects.toString(failure.getSQLState(), "")::startsWith);
    }

    /** Returns a failure's redacted message. The exception itself is not passed on, because it may quote secrets. */
    private String reason(SQLException failure) {
        return url.redact(QueryException.of(failure).getMessage());
    }

    @Override
    public String toString() {
        return url.toString();
    }
}
