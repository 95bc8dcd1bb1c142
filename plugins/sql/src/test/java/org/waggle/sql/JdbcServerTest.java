package org.waggle.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.sqlite.JDBC;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.JdbcDatabase;
import org.waggle.sql.database.QueryResult;
import org.waggle.sql.database.SqlLimits;

class JdbcServerTest {
    private static final AtomicInteger ATTEMPTS = new AtomicInteger();
    private static final AtomicInteger OPEN = new AtomicInteger();
    private static final AtomicInteger MOST_OPEN = new AtomicInteger();

    /** An empty SQLite behind PostgreSQL's errors: it is full for the first ten attempts, and knows no guest. */
    public static final class CrowdedServer extends JDBC {
        @Override
        public boolean acceptsURL(String url) {
            return url.startsWith("jdbc:crowded:");
        }

        @Override
        public Connection connect(String url, Properties info) throws SQLException {
            if (url.endsWith("guest")) {
                throw new SQLException("FATAL: password authentication failed", "28P01");
            }
            if (url.endsWith("absent")) {
                throw new SQLException("Connection refused", "08001");
            }
            if (ATTEMPTS.incrementAndGet() <= 10) {
                throw new SQLException("FATAL: sorry, too many clients already", "53300");
            }
            MOST_OPEN.accumulateAndGet(OPEN.incrementAndGet(), Math::max);
            Connection real = super.connect("jdbc:sqlite::memory:", info);
            InvocationHandler counting = (proxy, method, arguments) -> {
                OPEN.addAndGet(method.getName().equals("close") ? -1 : 0);
                try {
                    return method.invoke(real, arguments);
                } catch (InvocationTargetException e) {
                    throw Objects.requireNonNull(e.getCause());
                }
            };
            return (Connection)
                    Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Connection.class}, counting);
        }
    }

    private static Database as(String user) {
        return new JdbcDatabase("jdbc:crowded:" + user, List.of(), new SqlLimits(1, 1, 10, 16, 3));
    }

    @Test
    @Tag("slow")
    void manyEpisodesShareFewConnectionsAndOutlastRefusals() throws InterruptedException, ExecutionException {
        Callable<QueryResult> episode = () -> as("reader")
                .query(
                        "WITH RECURSIVE t(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t LIMIT 20000) SELECT max(n) m FROM t");
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<QueryResult>> results = threads.invokeAll(Collections.nCopies(64, episode));
        threads.shutdown();

        for (Future<QueryResult> result : results) {
            assertThat(result.get().text(1)).isEqualTo("m\n20000");
        }
        assertThat(ATTEMPTS).hasValue(74);
        assertThat(MOST_OPEN).hasValueBetween(1, 3);
    }

    @Test
    @Tag("slow")
    void aServerThatHasNeverAnsweredIsGivenUp() {
        assertThatThrownBy(() -> as("absent").query("SELECT 1"))
                .hasMessageStartingWith("Cannot connect to jdbc:crowded: Connection refused (tried for ");
    }

    @Test
    void aWrongPasswordIsNotTriedAgain() {
        assertThatThrownBy(() -> as("guest").query("SELECT 1"))
                .hasMessage("Cannot connect to jdbc:crowded: FATAL: password authentication failed");
    }
}
