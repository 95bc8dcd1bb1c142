package org.waggle.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.JdbcDatabase;
import org.waggle.sql.database.QueryException;
import org.waggle.sql.database.SqlLimits;

class JdbcDatabaseTest {
    private static Database at(String url) {
        return new JdbcDatabase(url, List.of("orders"), SqlLimits.DEFAULT);
    }

    @Test
    void onlySelectsReachAWritableDatabase(@TempDir Path folder) throws SQLException, QueryException {
        Database database = at(Shop.jdbc(folder));

        for (String sql : List.of(
                "DROP TABLE orders",
                "SELECT 1; DELETE FROM orders",
                "SELECT E'\\''; DROP TABLE orders; --'",
                "WITH t AS (SELECT 1) DELETE FROM orders",
                "SELECT * INTO copy FROM orders")) {
            assertThatThrownBy(() -> database.query(sql)).hasMessage("only a single SELECT statement is allowed");
        }
        assertThatThrownBy(() -> database.query("SELECT iten FROM orders"))
                .isInstanceOf(QueryException.class)
                .hasMessageContaining("iten");
        assertThat(database.schemas()).startsWith("orders(id INTEGER, item VARCHAR, ");
        assertThat(database.query("/* all */ SELECT id FROM orders WHERE item <> 'delete';")
                        .text(9))
                .isEqualTo("id\n1\n2\n3");
    }

    @Test
    @Tag("slow")
    void theSchemaQuotesReservedWords(@TempDir Path folder) throws SQLException {
        String url = "jdbc:duckdb:" + folder.resolve("words.duckdb");
        Shop.execute(url, "CREATE TABLE orders(\"Order\" INTEGER, \"at\" DATE, name VARCHAR)");

        assertThat(at(url).schemas()).isEqualTo("orders(\"Order\" INTEGER, \"at\" DATE, name VARCHAR)");
    }

    @Test
    void aConnectionFailureIsNoWrongAnswerAndShowsNoSecret(@TempDir Path folder) {
        Database unknown = at("jdbc:unknown:db;PWD=hunter22");
        assertThatThrownBy(() -> unknown.query("SELECT 1"))
                .hasMessage("Cannot connect to jdbc:unknown: there is no such JDBC driver (add its jar with --jars)");
        assertThatThrownBy(() -> at("jdbc:duckdb:%s/absent/password=hunter22/db".formatted(folder))
                        .query("SELECT 1"))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith("Cannot connect to jdbc:duckdb: ")
                .hasMessageNotContaining("hunter22")
                .hasNoCause();
        assertThatThrownBy(() -> at("jdbc:duckdb:${WAGGLE_TEST_UNSET}").schemas())
                .hasMessageStartingWith("Missing value: environment variable WAGGLE_TEST_UNSET");
    }

    @Test
    void printedRecipesMaskTheSecretsOfJdbcUrls() {
        assertThat(Secrets.redact(
                        "jdbc:a://h;UID=u;PWD=p1;OAuth2Secret=p2;x=1 jdbc:b://u:p3@h/db?token=p4&password=p5"))
                .isEqualTo("jdbc:a://h;UID=u;PWD=***;OAuth2Secret=***;x=1 jdbc:b://h/db?token=***&password=***");
    }
}
