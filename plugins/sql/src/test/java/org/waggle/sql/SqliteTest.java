package org.waggle.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.executor.Examples;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.QueryException;
import org.waggle.sql.database.SqlLimits;
import org.waggle.sql.database.Sqlite;
import org.waggle.sql.database.SqliteFile;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqliteTest {
    private static final SqlLimits LIMITS = new SqlLimits(10, 100, 30, 32, 4);
    private static final String ENDLESS = "WITH RECURSIVE t(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM t) ";

    private Path folder;
    private Snapshot snapshot;
    private Databases databases;
    private Database database;

    /** The local disk under another scheme, as executors see a cluster's storage. */
    public static final class Remote extends RawLocalFileSystem {
        @Override
        public URI getUri() {
            return URI.create("remote:///");
        }
    }

    @BeforeAll
    void writeFiles(@TempDir Path temporary) throws SQLException, IOException {
        folder = Files.createDirectory(temporary.resolve("data 100%?"));
        Files.createDirectory(folder.resolve("concerts"));
        write("concerts/concerts.sqlite", """
            PRAGMA journal_mode = WAL;
            CREATE TABLE singer(id INTEGER PRIMARY KEY, name TEXT, country, born DATE);
            CREATE TABLE "set"("Song Name" varchar(9), singer INT REFERENCES singer(id));
            CREATE TABLE tour(a, b, FOREIGN KEY(b, a) REFERENCES singer(name, born));
            INSERT INTO singer VALUES (1, 'Ada', 'France', '1990-01-02'), (2, CAST(x'42ff6f' AS TEXT), 'Norway', '')
            """);
        write(
                "pets.db",
                "CREATE TABLE pet(name); INSERT INTO pet VALUES ('Rex'); CREATE VIEW old AS SELECT * FROM gone");
        snapshot = snapshot("file:" + folder);
        databases = new SqliteFolders(List.of(snapshot), LIMITS);
        database = databases.of(problem("concerts", ""));
    }

    private void write(String file, String script) throws SQLException {
        try (Connection connection = DriverManager.getConnection(
                        "jdbc:sqlite:" + folder.resolve(file).toUri());
                Statement statement = connection.createStatement()) {
            statement.executeUpdate(script);
        }
    }

    private static Snapshot snapshot(String uri) {
        Configuration hadoop = new Configuration(false);
        hadoop.set("fs.remote.impl", Remote.class.getName());
        return new Snapshot(
                uri, List.of("dbs"), List.of(uri), new SerializableStorage(hadoop), Snapshot.Format.SQLITE_FOLDER);
    }

    private static Problem problem(String id, String reference) {
        return new Problem("p", "Which?", reference, Map.of("db_id", id));
    }

    @Test
    void eachProblemSeesItsOwnSchemaAndIsScoredOnItsOwnDatabase() {
        Environment environment = new SqlEnvironment(
                        List.of(), List.of("dbs"), "", Engine.DUCKDB, "Write SQL.", 2, LIMITS)
                .bind(List.of(snapshot("remote:" + folder)), new Environment.None());

        assertThat(Stream.of("concerts", "pets")
                        .map(id -> environment
                                .open(problem(id, ""), new Seed(1), 0)
                                .opening())
                        .map(chat -> Chats.tree(chat).at("/messages/0/content").asText()))
                .containsExactly("""
                    Write SQL.
                    "set"("Song Name" varchar(9), singer INT REFERENCES singer(id))
                    singer(id INTEGER, name TEXT, country, born DATE, PRIMARY KEY(id))
                    tour(a, b, FOREIGN KEY(b, a) REFERENCES singer(name, born))""", "Write SQL.\nold(cannot be queried)\npet(name)");
        assertThat(new SqlResult(
                                List.of(),
                                List.of(),
                                "",
                                Engine.DUCKDB,
                                0,
                                false,
                                SqlLimits.DEFAULT,
                                UnfinishedReasoning.ZERO)
                        .bind(List.of(), environment)
                        .score(
                                Examples.group(
                                        problem("pets", "SELECT * FROM pet"), "SELECT 'Rex'", "SELECT 1 FROM singer"),
                                Examples.CONTEXT)
                        .values())
                .containsExactly(1, 0);
    }

    @Test
    void aProblemMustNameADatabaseOfTheFolder() {
        assertThatThrownBy(() -> databases.of(problem("", ""))).hasMessageStartingWith("Missing value: db_id");
        assertThatThrownBy(() -> databases.of(problem("cars", "")))
                .hasMessage("Invalid db_id of problem p: cars (there is no cars/cars.sqlite in dbs)");
        assertThatThrownBy(() -> databases.of(problem("concerts/../pets", ""))).hasMessageStartingWith("Invalid db_id");
    }

    @Test
    void theDialectAndTheDataOfSpiderWork() throws QueryException {
        assertThat(database.query("SELECT name, born FROM singer WHERE country = \"France\"; -- one")
                        .text(9))
                .isEqualTo("name | born\nAda | 1990-01-02");
        assertThat(database.query("SELECT name, count(*) [n;'] FROM singer GROUP BY id")
                        .text(9))
                .isEqualTo("name | n;'\nAda | 1\nB\uFFFDo | 1");
        assertThat(database.query("SELECT name FROM pragma_table_info('set')").rows())
                .hasSize(2);
        assertThat(database.query("SELECT random(), random()")).isEqualTo(database.query("SELECT random(), random()"));
        assertThatThrownBy(() -> database.validate("SELECT nam FROM singer")).hasMessage("no such column: nam");
    }

    @Test
    void severalFilesAreAttachedUnderTheirNames() throws QueryException {
        Database both = new Sqlite(
                List.of(
                        ((Sqlite) database).files().get(0),
                        new SqliteFile(snapshot, "pets", "file:" + folder + "/pets.db")),
                LIMITS);

        assertThat(both.schemas()).contains("concerts.singer(id", "pets.pet(name)");
        assertThat(both.query("SELECT * FROM singer, pets.pet").rows()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "SELECT 1; SELECT 2",
                "DELETE FROM singer",
                "WITH t AS (SELECT 1) DELETE FROM singer RETURNING id",
                "CREATE TEMP TABLE singer(a)",
                "ATTACH 'DIR/pets.db' AS pets",
                "SELECT 1 AS [']; ATTACH 'DIR/new.db' AS other",
                "VACUUM INTO 'DIR/copy.db'",
                "PRAGMA writable_schema = 1",
                "SELECT file FROM pragma_database_list",
                "SELECT \"load_extension\"('DIR/pets.db')",
                "backup to 'DIR/copy.db'",
                "restore from 'DIR/pets.db'"
            })
    void aQueryChangesNothingAndReadsNoFile(String sql) throws QueryException, IOException {
        assertThatThrownBy(() -> database.query(sql.replace("DIR", folder.toString())))
                .isInstanceOf(QueryException.class)
                .hasMessageMatching("only a single SELECT statement is allowed|.* is not allowed");

        assertThat(database.query("SELECT id FROM singer").rows()).hasSize(2);
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.filter(Files::isRegularFile)).hasSize(2);
        }
    }

    @Test
    void timeRowsAndMemoryAreLimited() {
        Database hasty = new Sqlite(((Sqlite) database).files(), new SqlLimits(10, 100, 0.1, 32, 4));

        assertThatThrownBy(() -> hasty.query(ENDLESS + "SELECT max(n) FROM t"))
                .hasMessage("the query exceeded the time limit of 0.1 s");
        assertThatThrownBy(() -> database.query(ENDLESS + "SELECT n FROM t"))
                .hasMessage("the result has more than 100 rows");
        for (String sql : List.of(
                "SELECT zeroblob(200000000)",
                "SELECT " + "hex(zeroblob(1000000 + id)), ".repeat(99) + "1 FROM singer",
                "WITH RECURSIVE t(s) AS (SELECT 'x' UNION ALL SELECT s || s FROM t) SELECT max(length(s)) FROM t")) {
            assertThatThrownBy(() -> database.query(sql)).hasMessage("the query exceeded the memory limit of 32 MiB");
        }
        assertThatThrownBy(() -> database.query("SELECT 1" + " ".repeat(1_000_000)))
                .hasMessage("the query is longer than 1000000 characters");
    }

    @Test
    void aLongCellIsShownCut() throws QueryException {
        assertThat(database.query("SELECT hex(zeroblob(100000)) a").text(1))
                .isEqualTo("a\n" + "0".repeat(100_000) + "… (200000 characters)");
    }

    @Test
    void aDamagedFileIsNoWrongAnswer(@TempDir Path other) throws IOException {
        Files.writeString(other.resolve("cars.sqlite"), "version https://git-lfs.github.com/spec/v1\n".repeat(3));
        Database damaged = new SqliteFolders(List.of(snapshot("file:" + other)), LIMITS).of(problem("cars", ""));

        assertThatThrownBy(() -> damaged.query("SELECT * FROM car"))
                .isInstanceOf(RunException.class)
                .hasMessageEndingWith("the SQLite database cars: file is not a database");
    }

    @Test
    void rowsAreDroppedIfTheirReferenceFailsOrIsEmptyButNotIfItCutsTies() {
        ExecutionMatch reward = new ExecutionMatch(databases, 0, false, UnfinishedReasoning.ZERO);

        assertThat(Stream.of(
                                "SELECT name FROM singer",
                                ENDLESS + "SELECT n FROM t",
                                "SELECT max(id) FROM singer WHERE id > 9",
                                "SELECT name FROM singer GROUP BY id ORDER BY count(*) DESC LIMIT 1")
                        .map(sql ->
                                reward.reasonToDrop(problem("concerts", sql)).orElse("")))
                .satisfiesExactly(
                        reason -> assertThat(reason).isEmpty(),
                        reason -> assertThat(reason).contains("more than 100 rows; raise limits.max-result-rows"),
                        reason -> assertThat(reason).contains("returns nothing"),
                        reason -> assertThat(reason).isEmpty());
    }

    @Test
    void aReportListsAnEmptyReferenceWithItsDatabase() {
        String sql = "SELECT name FROM singer WHERE id > 9";
        List<String> lines = new ArrayList<>();

        new ExecutionMatch(databases, 0, false, UnfinishedReasoning.ZERO)
                .report(List.of(problem("concerts", sql)), request -> List.of(), lines::add);

        assertThat(lines)
                .containsExactly(
                        "reference queries: 1 distinct in 1 problems; 0 fail, 1 are empty",
                        "  empty: [concerts] " + sql + " (no rows)");
    }
}
