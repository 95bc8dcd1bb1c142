package org.waggle.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.DuckDb;
import org.waggle.sql.database.QueryException;
import org.waggle.sql.database.SqlLimits;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class DuckDbTest {
    private static final String REFUSED = ".*(only a single SELECT|is not allowed|Permission Error|data-modifying).*";
    private static final SqlLimits LIMITS = new SqlLimits(10, 100, 30, 32, 4);

    private Path folder;
    private List<Snapshot> tables;
    private Database database;

    @BeforeAll
    void writeFiles(@TempDir Path temporary) throws SQLException, IOException {
        folder = temporary;
        tables = Shop.snapshot(folder);
        database = new DuckDb(tables, LIMITS);
        Files.writeString(folder.resolve("private.csv"), "word\nhidden\n");
    }

    @Test
    void tablesHaveTheirSchemaAndAShortName() throws QueryException {
        assertThat(database.schemas())
                .isEqualTo("shop.orders(id INTEGER, item VARCHAR, weight DOUBLE, \"net price\" DECIMAL(4,2))");
        assertThat(database.query("SELECT count(*) n FROM shop.orders JOIN orders o USING (id); -- done")
                        .text(9))
                .isEqualTo("n\n4");
    }

    @Test
    void rowsAreSortedUnlessTheQueryOrdersThem() throws QueryException {
        assertThat(database.query("SELECT item, id FROM orders").text(3))
                .isEqualTo("item | id\nNULL | 4\ndesk | 2\npen | 1\n(3 of 4 rows)");
        assertThat(database.query("SELECT id FROM orders ORDER BY weight DESC").text(9))
                .isEqualTo("id\n2\n4\n1\n3");
        assertThat(database.query("SELECT id FROM orders LIMIT 1").text(9)).isEqualTo("id\n1");
        assertThat(database.query("SELECT id FROM orders WHERE id > 9").text(9)).isEqualTo("id\n(no rows)");
        assertThat(database.query("SELECT random()")).isEqualTo(database.query("SELECT random()"));
    }

    @Test
    void aPivotMustListItsValues() throws QueryException {
        String pivot = "PIVOT (SELECT id, item FROM orders) ON item%s USING sum(id)";

        assertThat(database.query(pivot.formatted(" IN ('desk', 'pen')")).text(9))
                .isEqualTo("desk | pen\n2 | 4");
        for (String sql : List.of(pivot, "SELECT * FROM (" + pivot + ")")) {
            assertThatThrownBy(() -> database.query(sql.formatted("")))
                    .hasMessageEndingWith("PIVOT must list its values: ON column IN ('a', 'b')");
        }
    }

    @Test
    void nestedValuesAndTimesHaveOneForm() throws QueryException {
        assertThat(database.query("SELECT [1, NULL] a, {x: 1.5, y: 'z'} b, MAP {2: 3, 1: 4} c, DATE '2024-02-29' d,"
                                + " TIMESTAMP '2024-01-02 03:04:00' e, TIMESTAMPTZ '2024-01-02 03:04:00+01' f,"
                                + " 'ab'::BLOB g")
                        .text(1))
                .endsWith("\n[1, NULL] | [1.5, z] | [[1, 4], [2, 3]] | 2024-02-29 | 2024-01-02 03:04:00"
                        + " | 2024-01-02 02:04:00 | 6162");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "SELECT 1; SELECT 2",
                "DELETE FROM shop.orders",
                "SELECT 1; DROP TABLE shop.orders",
                "WITH gone AS (DELETE FROM shop.orders RETURNING id) SELECT * FROM gone",
                "CREATE TEMP TABLE orders AS SELECT 1",
                "SET threads = 2",
                "PRAGMA enable_profiling",
                "COPY shop.orders TO 'DIR/copy.csv'",
                "EXPORT DATABASE 'DIR/export'",
                "ATTACH 'DIR/other.duckdb'",
                "LOAD 'DIR/private.csv'",
                "SELECT * FROM 'DIR/private.csv'",
                "SELECT * FROM 'DIR/orders.parquet'",
                "SELECT * FROM read_text('DIR/private.csv')",
                "SELECT (SELECT count(*) FROM glob('DIR/*'))",
                "DESCRIBE SELECT * FROM read_csv('DIR/private.csv')",
                "SELECT * FROM query('FROM read_csv(''DIR/private.csv'')')",
                "SELECT * FROM enable_logging(storage = 'file', storage_path = 'DIR/log')"
            })
    void aQueryChangesNothingAndReadsNoFile(String sql) throws QueryException, IOException {
        assertThatThrownBy(() -> database.query(sql.replace("DIR", folder.toString())))
                .isInstanceOf(QueryException.class)
                .hasMessageMatching(REFUSED)
                .hasMessageNotContaining("hidden");

        assertThat(database.query("SELECT count(*) n FROM orders").text(1)).isEqualTo("n\n4");
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files).hasSize(2);
        }
    }

    @Test
    void aQueryReachesNoServer() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            String url = "'http://127.0.0.1:%d/a.csv'".formatted(server.getLocalPort());
            for (String sql : List.of("FROM " + url, "FROM read_csv(" + url + ")", "INSTALL " + url)) {
                assertThatThrownBy(() -> database.query(sql)).hasMessageMatching(REFUSED);
            }

            server.setSoTimeout(1);
            assertThatThrownBy(server::accept)
                    .isInstanceOf(SocketTimeoutException.class)
                    .hasMessageContaining("timed out");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT sum(a.range * b.range * c.range) FROM range(10000) a, range(10000) b, range(10000) c",
                "SELECT * FROM range(100000000000000) WHERE hash(range) % 10000000000000 = 1 OR range < 3",
                "WITH RECURSIVE t(n) AS (SELECT 1 UNION ALL SELECT n FROM t) SELECT max(n) FROM t"
            })
    void aSlowQueryIsCancelled(String sql) throws QueryException {
        assertThatThrownBy(() -> new DuckDb(tables, new SqlLimits(10, 100, 0.1, 32, 4)).query(sql))
                .hasMessage("the query exceeded the time limit of 0.1 s");
        assertThat(database.query("SELECT 1").rows()).hasSize(1);
    }

    @Test
    void memoryAndResultsAreLimited() throws QueryException {
        assertThatThrownBy(() -> database.query("SELECT count(DISTINCT range) FROM range(100000000)"))
                .hasMessage("the query exceeded the memory limit of 32 MiB");
        assertThatThrownBy(() -> database.query("FROM range(100000000000)"))
                .hasMessage("the result has more than 100 rows");
        assertThatThrownBy(() -> database.query("SELECT repeat('x', 100000000 + id) FROM orders"))
                .hasMessage("the query exceeded the memory limit of 32 MiB");
        assertThat(database.query("FROM range(100)").rows()).hasSize(100);
    }

    @Test
    void aLargeResultIsRefusedAndEqualNamesAreShown() throws QueryException {
        assertThatThrownBy(
                        () -> new DuckDb(tables, SqlLimits.DEFAULT).query("SELECT repeat('x', 35000) FROM range(2000)"))
                .hasMessage("the result is larger than 64 MiB");
        assertThat(database.query("SELECT id, id, 1 FROM orders ORDER BY id DESC")
                        .text(1))
                .startsWith("id | id")
                .contains("\n4 | 4 | 1\n");
    }

    @Test
    void workThatCannotBeCancelledIsRefused() {
        assertThatThrownBy(() -> database.query("SELECT " + "(".repeat(3000)))
                .hasMessage("the query has more than 100 nested brackets");
        assertThatThrownBy(() -> database.query("FROM unnest(range(1000000))"))
                .hasMessage("the list function range is not allowed");
    }

    @Test
    void anErrorIsOneLine() {
        assertThatThrownBy(() -> database.query("SELECT iten FROM orders"))
                .hasMessageMatching("Binder Error: Referenced column \"iten\" not found.*item.*");
        assertThatThrownBy(() -> database.query("SELECT item::INT FROM orders"))
                .hasMessageMatching("Conversion Error: .*pen.*");
        assertThatThrownBy(() -> database.query("SELECT TIME '24:00:00'"))
                .hasMessageStartingWith("column 1 has an unsupported value");
        assertThatThrownBy(() -> database.query("SELECT FROM WHERE")).hasMessageMatching("Parser Error: .*");
    }

    @Test
    void namesMustBeDistinct() {
        assertThatThrownBy(() -> new DuckDb(List.of(tables.get(0), tables.get(0)), LIMITS))
                .hasMessage("Invalid tables: [shop.orders, shop.orders] (must have distinct names)");
    }
}
