package org.waggle.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.contract.ComponentContract;
import org.waggle.executor.contract.RewardContract;
import org.waggle.sql.database.SqlLimits;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class SqlResultTest {
    private static final SqlEnvironment ENVIRONMENT = new SqlEnvironment(
            List.of("lake.shop.orders"), List.of(), "", Engine.DUCKDB, "Write SQL.", 2, SqlLimits.DEFAULT);
    private static final SqlResult REWARD = new SqlResult(
            List.of(), List.of(), "", Engine.DUCKDB, 1e-12, false, SqlLimits.DEFAULT, UnfinishedReasoning.ZERO);

    private Environment environment;
    private Reward reward;

    @BeforeAll
    void bind(@TempDir Path folder) throws SQLException {
        environment = ENVIRONMENT.bind(Shop.snapshot(folder), new Environment.None());
        reward = REWARD.bind(List.of(), environment);
    }

    private static Problem problem(String reference) {
        return new Problem("p", "Which?", reference, Map.of());
    }

    private Scores score(String reference, String... completions) {
        return reward.score(Examples.group(problem(reference), completions), Examples.CONTEXT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        1 | SELECT id FROM orders | SELECT id AS other FROM orders ORDER BY id DESC
        0 | SELECT id FROM orders ORDER BY weight | SELECT id FROM orders ORDER BY id
        0 | (SELECT id FROM orders ORDER BY weight); | SELECT id FROM orders ORDER BY id
        0 | SELECT id FROM orders ORDER BY id | SELECT id FROM orders ORDER BY id DESC
        1 | SELECT id FROM orders ORDER BY id DESC | SELECT * FROM (SELECT id FROM orders ORDER BY id DESC)
        1 | SELECT rank() OVER (ORDER BY id), 'order by' FROM orders | SELECT id, 'order by' FROM orders ORDER BY id DESC
        0 | SELECT item FROM orders | SELECT DISTINCT item FROM orders
        0 | VALUES (1), (1), (2) | VALUES (1), (2), (2)
        0 | SELECT id, item FROM orders | SELECT item, id FROM orders
        1 | SELECT 0.1::DOUBLE + 0.2::DOUBLE, 2 | SELECT 0.3, 2.00
        0 | SELECT 1.00001::DOUBLE | SELECT 1
        0 | SELECT 100000001 | SELECT 100000002
        1 | VALUES (1.0000000000001::DOUBLE, 'a'), (1, 'b') | VALUES (1::DOUBLE, 'a'), (1.0000000000001, 'b')
        0 | SELECT 12000000.5::DOUBLE + 8.25 | SELECT 12000000.5::DOUBLE
        0 | SELECT 1e-7 | SELECT 2e-7
        1 | SELECT 1 / 3 | SELECT CAST(1 AS REAL) / 3
        1 | SELECT id FROM orders ORDER BY item DESC | VALUES (3), (1), (2), (4)
        1 | SELECT id FROM orders ORDER BY item DESC; -- all | VALUES (1), (3), (2), (4)
        0 | SELECT id FROM orders ORDER BY item DESC | VALUES (1), (2), (3), (4)
        1 | SELECT item FROM orders ORDER BY id > 2, id < 2 | VALUES ('desk'), ('pen'), (NULL), ('pen')
        1 | SELECT id FROM orders ORDER BY item DESC LIMIT 1 | SELECT 3
        1 | (SELECT id FROM orders ORDER BY item DESC LIMIT 1) | SELECT 1
        0 | SELECT id FROM orders ORDER BY item DESC LIMIT 1 | SELECT 2
        1 | SELECT id FROM orders ORDER BY item DESC LIMIT 2 OFFSET 1 | VALUES (1), (2)
        0 | SELECT id FROM orders ORDER BY item DESC LIMIT 2 | VALUES (1), (1)
        1 | SELECT range FROM range(5000) ORDER BY range < 0 LIMIT 1 | SELECT 4999
        0 | SELECT NULL | SELECT 'NULL'
        0 | SELECT 1 | SELECT '1'
        1 | SELECT 'nan'::DOUBLE, NULL | SELECT 'nan'::FLOAT, NULL::INT
        0 | SELECT count(*) FROM orders | CREATE TEMP TABLE orders AS SELECT 1; SELECT count(*) FROM orders
        """)
    void resultsAreMultisetsOfRowsUnlessTheReferenceIsOrdered(double expected, String reference, String sql) {
        assertThat(score(reference, sql, reference).values()).containsExactly(expected, 1);
    }

    @Test
    void anyTextIsParsedWithoutFailure() {
        List<String> pieces = List.of(
                "```", "sql", "\n", " ", "SELECT", "WITH", "(", ")", "'", "\"", "--", "/*", ";", "1", "ORDER BY", "\0");
        String[] texts = new String[200];
        for (int i = 0; i < texts.length; i++) {
            Seed seed = new Seed(5).at(i);
            texts[i] = "";
            for (int j = 0; j < i % 12; j++) {
                texts[i] += pieces.get((int) (seed.at(j).uniform() * pieces.size()));
            }
            assertThat(texts[i]).contains(FinalQuery.of(texts[i]));
        }

        assertThat(score("SELECT 2", texts).values()).containsOnly(0);
    }

    @Test
    void aWrongQueryHasItsReasonAndAWrongReferenceFails() {
        assertThat(score("SELECT 2", "SELECT 3", "FROM orders", "").remarks())
                .extracting(Remark::words)
                .containsExactly(
                        "the row '3' instead of '2'",
                        "4 rows instead of 1",
                        "only a single SELECT statement is allowed");
        assertThatThrownBy(() -> score("SELECT x", "SELECT x"))
                .hasMessageStartingWith("Cannot run the reference query of problem p: Binder Error");
        assertThatThrownBy(() -> reward.validate(problem("FROM absent")))
                .hasMessageStartingWith("Cannot run the reference query of problem p: Catalog Error");
        assertThatThrownBy(() -> REWARD.bind(List.of(), new Environment.None()))
                .hasMessageStartingWith("Missing value: tables of the reward sql-result");
    }

    @Test
    void anEpisodeShowsSchemasResultsAndErrorsUntilATurnHasNoCall() {
        Episode episode = environment.open(problem("SELECT 1"), new Seed(1), 0);
        List<ToolCall> calls = Stream.of(
                        "{\"sql\": \"SELECT id FROM orders\"}", "{\"sql\": \"DROP TABLE orders\"}", "{}")
                .map(arguments -> new ToolCall("query", arguments))
                .toList();

        assertThat(Chats.toolNames(episode.opening())).containsExactly("query");
        assertThat(Chats.tree(episode.opening()).at("/messages/0/content").asText())
                .startsWith("Write SQL.\nshop.orders(id INTEGER, ");
        assertThat(episode.step(new Action("", calls)).observations())
                .containsExactly(
                        Observation.result("query", "id\n1\n2\n(2 of 4 rows)"),
                        Observation.error("query", "Error: only a single SELECT statement is allowed"),
                        Observation.error("query", "Error: the argument sql must be a string"));
        assertThat(episode.step(new Action("SELECT 1")).terminated()).isTrue();
    }

    @Test
    void sqlTagsExploreIfThePromptAsksForASolution() {
        Problem asking = new Problem("p", "Explore in <sql>, answer in <solution>.", "SELECT 2", Map.of());
        Action exploring = new Action("<think>No <solution> yet.</think><sql>SELECT 2 AS n</sql>");
        Episode episode = environment.open(asking, new Seed(1), 0);
        List<Observation> seen = episode.step(exploring).observations();

        assertThat(seen).containsExactly(Observation.user("<observation>\nn\n2\n</observation>"));
        assertThat(SqlEpisodes.exploredInTags(new Trajectory.Turn(exploring, seen, Map.of())))
                .isTrue();
        assertThat(episode.step(new Action("<sql>SELECT x"))
                        .observations()
                        .get(0)
                        .failed())
                .isTrue();
        assertThat(episode.step(new Action("<sql>SELECT 1</sql><solution>SELECT 2"))
                        .terminated())
                .isTrue();
        assertThat(environment
                        .open(problem("SELECT 2"), new Seed(1), 0)
                        .step(exploring)
                        .terminated())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        1 | SELECT id, item, weight FROM orders | SELECT weight, id, item FROM orders
        1 | VALUES (1, 2, 'a'), (2, 1, 'b') | VALUES ('a', 2, 1), ('b', 1, 2)
        1 | SELECT id, item FROM orders ORDER BY item DESC LIMIT 1 | SELECT 'pen', 3
        1 | SELECT id, item FROM orders ORDER BY item DESC LIMIT 1 | SELECT 'pen', 1
        0 | VALUES (1, 2), (3, 4) | VALUES (2, 1), (3, 4)
        0 | SELECT id, item FROM orders ORDER BY id | SELECT item, id FROM orders ORDER BY id DESC
        0 | SELECT id, item FROM orders | SELECT item, id, id FROM orders
        """)
    void columnsInAnotherOrderAreAcceptedOnRequestAndNamedOtherwise(int expected, String reference, String sql) {
        Reward lenient = new SqlResult(
                        List.of(), List.of(), "", Engine.DUCKDB, 0, true, SqlLimits.DEFAULT, UnfinishedReasoning.ZERO)
                .bind(List.of(), environment);
        Scores strict = score(reference, sql);

        assertThat(lenient.score(Examples.group(problem(reference), sql), Examples.CONTEXT)
                        .values())
                .containsExactly(expected);
        assertThat(strict.values()).containsExactly(0);
        assertThat(strict.remarks().get(0).words().contains("any-column-order")).isEqualTo(expected == 1);
    }

    @Test
    void referencesInSqlitesDialectNameTheEngineThatRunsThem(@TempDir Path folder) throws SQLException {
        Reward sqlite = new SqlResult(
                        List.of("orders"),
                        List.of(),
                        "",
                        Engine.SQLITE,
                        0,
                        false,
                        SqlLimits.DEFAULT,
                        UnfinishedReasoning.ZERO)
                .bind(Shop.snapshot(folder), new Environment.None());

        for (String reference : List.of(
                "SELECT id FROM orders WHERE item = \"desk\"",
                "SELECT id FROM orders GROUP BY weight HAVING weight = 0.4",
                "SELECT julianday('2020-01-03') - julianday('2020-01-01')")) {
            assertThatThrownBy(() -> reward.validate(problem(reference)), reference)
                    .hasMessageContaining("engine: sqlite");
            assertThat(sqlite.score(Examples.group(problem(reference), "SELECT 2"), Examples.CONTEXT)
                            .values())
                    .containsExactly(1);
        }
        assertThatThrownBy(() -> reward.validate(problem("SELECT x FROM orders")))
                .hasMessageNotContaining("sqlite");
    }

    @Test
    void theDefaultLimitsSpelledOutStillUseTheEnvironmentsDatabase() {
        SqlLimits limits = new SqlLimits(1_000_000, 100_000, 10, 256, 4);
        String large = "FROM range(20000)";

        assertThat(new SqlResult(List.of(), List.of(), "", Engine.DUCKDB, 0, false, limits, UnfinishedReasoning.ZERO)
                        .bind(List.of(), environment)
                        .score(Examples.group(problem(large), large), Examples.CONTEXT)
                        .values())
                .containsExactly(1);
    }

    @Nested
    class Components extends ComponentContract {
        @Override
        protected Plugin plugin() {
            return new SqlPlugin();
        }

        @Override
        protected List<Component> components() {
            return List.of(ENVIRONMENT, REWARD);
        }
    }

    @Nested
    class Rewards extends RewardContract {
        @Override
        protected Stream<Reward> rewards() {
            return Stream.of(reward);
        }

        @Override
        protected Stream<Reward> comparing() {
            return rewards();
        }

        @Override
        protected Problem problem() {
            return SqlResultTest.problem("SELECT 1 + 1");
        }

        @Override
        protected String right() {
            return "SELECT 2";
        }
    }
}
