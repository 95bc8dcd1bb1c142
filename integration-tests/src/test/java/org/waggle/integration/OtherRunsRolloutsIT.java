package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A table of another run's rollouts has the guards of a query over a run's own. */
@ExtendWith(SharedSpark.class)
class OtherRunsRolloutsIT {
    private static final String NO_CHAT = "''";

    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void makeTheModel() throws IOException {
        data = new DataPreview(folder);
    }

    private static String chat(String opening) {
        return "concat('{\"messages\":[%s{\"role\":\"user\",\"content\":\"Add ', id, '.\"}]}')".formatted(opening);
    }

    /** Writes six rollouts, of which two were cut off, and returns their name in SQL. */
    private String rollouts(String name, String chat, String extra) {
        String path = folder.resolve(name).toString();
        SharedSpark.session()
                .range(0, 6, 1, 1)
                .selectExpr(
                        "concat('Add ', id, '.') AS prompt",
                        chat + " AS chat",
                        "concat('It is ', id) AS completion",
                        "concat('It is ', id) AS answer",
                        "if(id < 2, 'length', 'end_of_sequence') AS stop_reason",
                        "array(true, false, true) AS trained",
                        "map('%s', '{}') AS extra".formatted(extra),
                        "1 AS reward")
                .write()
                .parquet(path);
        return "parquet.`%s`".formatted(path);
    }

    private String shown(String phase, String sql, Object... parts) throws IOException {
        return data.shown("{type: table, held-out: 0, sql: \"%s\"}".formatted(sql.formatted(parts)), phase);
    }

    @Test
    void completionsThatWereCutOffAreNotImitated() throws IOException {
        String table = rollouts("a", chat(""), "note");

        assertThat(shown("sft", "SELECT prompt, completion FROM %s WHERE reward = 1", table))
                .contains("4 to train on");
        assertThat(data.refusals()).isEmpty();
        assertThat(shown("sft", "SELECT prompt, answer AS completion FROM %s", table))
                .contains("6 to train on");
        assertThat(shown("sft", "SELECT prompt, completion FROM %s WHERE stop_reason <> ''", table))
                .contains("6 to train on");
    }

    @Test
    void completionsThatWereCutOffAreNotImitatedIfTheQueryRewritesThem() throws IOException {
        String table = rollouts("a", NO_CHAT, "note");
        for (String sql : List.of(
                "SELECT prompt, upper(completion) AS completion FROM %s",
                "WITH r AS (SELECT * FROM %s) SELECT a.prompt, upper(b.completion) AS completion FROM r a JOIN r b USING (prompt)",
                "SELECT a.prompt, b.completion FROM %1$s a, LATERAL (SELECT upper(completion) AS completion FROM %1$s WHERE prompt = a.prompt) b")) {
            assertThat(shown("sft", sql, table)).as(sql).contains("4 to train on");
        }
    }

    @Test
    void aCompletionThatWasCutOffMayBeRejectedButNotChosen() throws IOException {
        String sql = "SELECT a.prompt, upper(a.completion) AS chosen, b.completion AS rejected FROM %1$s a"
                + " JOIN %1$s b ON b.prompt = 'Add 0.'";

        assertThat(shown("dpo", sql, rollouts("a", NO_CHAT, "note"))).contains("4 to train on");
    }

    @Test
    void aFolderOfRolloutsIsGuardedAsADataset() throws IOException {
        String task = "{path: '%s', held-out: 0, columns: {prompt: prompt, completion: %s}}";
        rollouts("a/step=000001", NO_CHAT, "note");
        rollouts("b/step=000001", chat("{\"role\":\"system\",\"content\":\"Brief\"},"), "episode");

        assertThat(data.shown("{path: '%s', held-out: 0}".formatted(folder.resolve("a")), "sft"))
                .contains("4 to train on");
        assertThat(data.shown(task.formatted(folder.resolve("a"), "'So {completion}'"), "sft"))
                .contains("4 to train on");
        assertThat(data.shown(task.formatted(folder.resolve("a"), "answer"), "sft"))
                .contains("6 to train on");
        assertThat(data.refusals()).isEmpty();
        data.shown(task.formatted(folder.resolve("b"), "completion"), "sft");
        assertThat(data.refusals())
                .anyMatch(line -> line.contains("only the last turn of each episode"))
                .anyMatch(line -> line.contains("selects prompt without chat"));
    }

    @Test
    void aCachedDataFrameIsGuardedToo() throws IOException {
        Dataset<Row> rows = SharedSpark.session()
                .sql("SELECT prompt, completion FROM " + rollouts("a", NO_CHAT, "note"))
                .cache();
        rows.createOrReplaceTempView("good_rollouts");
        try {
            assertThat(shown("sft", "TABLE good_rollouts")).contains("4 to train on");
        } finally {
            SharedSpark.session().catalog().dropTempView("good_rollouts");
        }
    }

    @Test
    void conversationsAreKeptOrDroppedOnPurpose() throws IOException {
        String table = rollouts("a", chat("{\"role\":\"system\",\"content\":\"Brief\"},"), "note");

        shown("sft", "SELECT prompt, completion FROM %s", table);
        assertThat(data.refusals()).singleElement().asString().contains("selects prompt without chat");
        assertThat(shown("sft", "SELECT prompt, chat, completion FROM %s", table))
                .contains("Brief");
        assertThat(data.refusals()).isEmpty();
        shown("sft", "SELECT prompt, '' AS chat, completion FROM %s", table);
        assertThat(data.refusals()).isEmpty();
    }

    @Test
    void onlyTheSelectedRolloutsOfAMixedRunCount() throws IOException {
        String system = chat("{\"role\":\"system\",\"content\":\"Brief\"},");
        for (String phase : List.of("single", "agent")) {
            boolean isSingle = phase.equals("single");
            rollouts("a/phase=" + phase, isSingle ? NO_CHAT : system, isSingle ? "note" : "episode");
        }
        String sql = "WITH r AS (SELECT * FROM parquet.`%s`) SELECT prompt, completion FROM r WHERE phase = '%s'";

        assertThat(shown("sft", sql, folder.resolve("a"), "single")).contains("4 to train on");
        assertThat(data.refusals()).isEmpty();
        shown("sft", sql, folder.resolve("a"), "agent");
        assertThat(data.refusals()).hasSize(2);
    }

    @Test
    void theLastTurnsOfEpisodesAreRefused() throws IOException {
        String table = rollouts("a", NO_CHAT, "episode");

        shown("sft", "SELECT prompt, completion FROM %s", table);
        assertThat(data.refusals()).singleElement().asString().contains("only the last turn of each episode");
        shown("sft", "SELECT prompt, answer AS completion FROM %s", table);
        assertThat(data.refusals()).isEmpty();
    }
}
