package org.waggle.sql;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.TableReader.ReferenceQueries;
import org.waggle.common.spi.TableReader.ReferenceQueries.Request;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.sql.database.SqlLimits;

@Tag("slow")
class AgreementTest {
    private static final List<List<Object>> TWO_AND_ONE = List.of(List.of(2), List.of(1));

    private final ReferenceQueries reward;

    AgreementTest(@TempDir Path folder) throws SQLException {
        reward = (ReferenceQueries) new SqlResult(
                        List.of("orders"),
                        List.of(),
                        "",
                        Engine.AUTO,
                        0,
                        false,
                        SqlLimits.DEFAULT,
                        UnfinishedReasoning.ZERO)
                .bind(Shop.snapshot(folder), new Environment.None());
    }

    private void check(Stream<String> references, Function<Request, List<List<Object>>> spark) {
        reward.requireAgreement(references.map(sql -> new Problem("p", "Which?", sql, Map.of())), spark);
    }

    @Test
    void anotherOrderAQuotedNameAndAFailureAreNoDisagreement() {
        assertThatCode(() -> {
                    check(Stream.of("SELECT id FROM orders WHERE id < 3 ORDER BY id"), any -> TWO_AND_ONE);
                    check(Stream.of("SELECT \"net price\" FROM orders", "SELECT cost FROM orders"), any -> TWO_AND_ONE);
                    check(Stream.of("SELECT id FROM orders"), any -> {
                        throw RunException.input("Cannot resolve it");
                    });
                })
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sign(id)", "id % 2", "CAST(id AS double)", "id IS NULL"})
    void newAliasesDoNotCrowdOutAFunctionOrOperator(String term) {
        Stream<String> usual =
                IntStream.range(1, 120).mapToObj("SELECT CAST(id AS int) AS a%d FROM orders WHERE id < 3"::formatted);
        String rare = "SELECT %s FROM orders".formatted(term);

        assertThatThrownBy(() -> check(Stream.concat(usual, Stream.of(rare)), any -> TWO_AND_ONE))
                .hasMessageContaining(rare + " (on Spark, 2 rows instead of 4)");
    }

    @Test
    void aRareFunctionIsComparedAmongManyShapes() {
        Stream<String> usual =
                IntStream.range(1, 120).mapToObj(terms -> "SELECT id FROM orders WHERE id < 3" + " + 0".repeat(terms));

        assertThatThrownBy(
                        () -> check(Stream.concat(usual, Stream.of("SELECT sign(id) FROM orders")), any -> TWO_AND_ONE))
                .hasMessageContaining("SELECT sign(id) FROM orders (on Spark, 2 rows instead of 4)");
    }
}
