package org.waggle.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Reasoning;
import org.waggle.executor.LinearTime;

class FinalQueryTest {
    private static final List<String> QUERIES = List.of(
            "SELECT count(*) FROM orders WHERE city = 'Oslo'",
            "SELECT city, count(*) FROM orders GROUP BY ALL\nORDER BY ALL",
            "select a\nfrom t\n\nwhere b = \"x; y\"\norder by a\n  desc",
            "WITH t AS (\n  SELECT 1 AS a\n)\n\nSELECT a -- it's one\nFROM t\nUNION ALL\nSELECT 2 *\n3",
            "SELECT T1.`Free Meal (K-12)` FROM frpm AS T1 WHERE n = 'O''Hara. The end' ORDER BY `a b`",
            "SELECT [Owner's name], t.* FROM t WHERE x IN (\nSELECT y FROM u) LIMIT 1");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@",
                "<think>Count them.</think>\n<solution>@</solution>",
                "<answer>\n@\n</answer>",
                "<answer>@",
                "@</answer>",
                "<sql>SELECT 0</sql><observation>0</observation>\n<solution>@;</solution>",
                "<sql>SELECT 0</sql> No.\n<SQL>@</SQL>",
                "<sql>@</sql>\n<answer>2</answer>",
                "<answer><sql>\n```sql\n@\n```\n</sql></answer>",
                "I put it into <answer> tags:\n<answer>\nThe query is:\n```sql\n@\n```\n</answer>",
                "<reasoning>\nSELECT 0 FROM u\n</reasoning>\n@",
                "Try ```sql\nSELECT 0\n```</think> @",
                "<answer>@</answer><reasoning>Or <answer>SELECT 0</answer>?</reasoning>",
                "@;\n\nThis counts the orders from Oslo.",
                "@\n\nThis counts the orders from Oslo",
                "@\nThis counts the orders.",
                "@\nResult: 2",
                "@\n\nIn this query, SELECT count(*) counts rows FROM the table.",
                "@\n\nExplanation:\n- `SELECT count(*)` counts.\nSELECT picks columns.",
                "@\n```\nIt counts.",
                "```sql\n@\n```\nThe result is:\n```\n2\n```",
                "```sql\n@;\n\ncount\n-----\n2\n```",
                "```sql\n@\n```\n```sql\n-- 2 rows\n```\n```python\nprint(2)\n```",
                "```sql\nSELECT 1\n```\nNo, rather:\n```SQL\r\n@\r\n```\nThat is all.",
                "```\n@",
                "```@```",
                "``` sqlite @```",
                "````postgresql\n@\n````",
                "~~~sql\n@\n~~~",
                "The query is `@`.",
                "Run `@`, which reads `orders`.",
                "SQL: @",
                "**Final answer:** @",
                "**@**",
                "The answer is @. It counts them.",
                "\\boxed{@}",
                "Select the customer's orders from the table.\n@",
                "With that in mind:\n@",
                "We need SELECT with a filter on the customer's city:\n@",
                "SELECT 0 FROM u;\nNo, that is wrong. Better:\n@;"
            })
    void theQueryIsFoundInAnyWrapping(String format) {
        for (String sql : QUERIES) {
            assertThat(FinalQuery.of(Reasoning.reply("", format.replace("@", sql)))
                            .replaceFirst(";$", ""))
                    .isEqualTo(sql);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"```\n@\n```", "Here it is:\n\n@\n\nIt counts them.", "The query is `@`."})
    void aQueryThatStartsWithFromKeepsItsTable(String format) {
        for (String sql : List.of(
                "FROM orders SELECT id",
                "FROM shop.orders AS o\nSELECT o.id\nGROUP BY ALL",
                "FROM orders o LEFT JOIN items i ON i.id = o.item\nSELECT i.name",
                "from orders join items using (id) select name")) {
            assertThat(FinalQuery.of(format.replace("@", sql))).isEqualTo(sql);
        }
    }

    @Test
    void aDuckDbBlockIsSql() {
        String sql = "from orders join items using (id) select name";

        assertThat(FinalQuery.of("```duckdb\n" + sql + "\n```\nSELECT picks it."))
                .isEqualTo(sql);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Select a\nFrom t\nWhere b in (SELECT b FROM u)",
                "(SELECT 1) UNION (SELECT 2)",
                "FROM orders\nSELECT id",
                "VALUES (1), (2)",
                "SELECT a FROM t\nWHERE nonsense here",
                "SELECT 1; DROP TABLE t",
                "INSERT INTO t SELECT 1",
                "No idea."
            })
    void nothingIsCutFromCode(String sql) {
        assertThat(FinalQuery.of(sql)).isEqualTo(sql);
    }

    @Test
    void jsonIsDecodedAndFragmentsAndDraftsAreNoAnswer() {
        assertThat(FinalQuery.of("```json\n{\"why\": \"x\", \"SQL\": \"SELECT \\\"a\\\"\\nFROM t\"}\n```"))
                .isEqualTo("SELECT \"a\"\nFROM t");
        assertThat(FinalQuery.of("```sql\nSELECT a FROM t\n```\nHere,\n```sql\nSELECT a\n```\npicks a."))
                .isEqualTo("SELECT a FROM t");
        assertThat(FinalQuery.exploratory("Well. <think>Perhaps <sql>SELECT 1</sql>"))
                .isEmpty();
    }

    @Test
    void aReferenceIsUnwrappedOnlyIfItIsNoQuery() {
        assertThat(FinalQuery.ofReference("<answer>SELECT 1</answer>")).isEqualTo("SELECT 1");
        assertThat(FinalQuery.ofReference("<|channel>thought SELECT 0<channel|>SELECT 1"))
                .isEqualTo("SELECT 1");
        assertThat(FinalQuery.ofReference("SELECT '<sql>```'")).isEqualTo("SELECT '<sql>```'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<sql>",
                "<answer>",
                "```",
                "SELECT ",
                "\nSELECT 1;",
                "select (",
                "WITH a(",
                "(",
                "/*",
                "[",
                " `a",
                "`"
            })
    @Tag("slow")
    void degenerateRepetitionsTakeLinearTime(String piece) {
        LinearTime.assertUpTo(50_000, repetitions -> {
            String text = "SELECT 1 " + piece.repeat(repetitions);
            assertThat(text).contains(FinalQuery.of(text));
        });
    }
}
