package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Task;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.QueriedRollouts;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.Decontamination;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.prompt.task.Table;
import org.waggle.executor.text.tokenizer.Truncation;
import org.yaml.snakeyaml.Yaml;

/** What queries see of two samples of a problem, and the methods that stand on it. */
@Tag("slow")
class RolloutPairsIT {
    /** Of a head that likes one reply so much better than another that it is right in three of four cases. */
    private static final double LN3 = Math.log(3);

    @TempDir
    private static Path stored;

    private static SparkSession spark;

    @BeforeAll
    static void start() {
        spark = SparkSessions.sql("test", "local[2]", Map.of("spark.sql.shuffle.partitions", "2"));
    }

    @AfterAll
    static void stop() {
        spark.stop();
    }

    /** A row of the table of samples, with what a judge's heads say as multiples of ln 3. */
    private static String row(String group, int sample, String text, double reward, int... heads) {
        String value = IntStream.of(heads)
                .mapToObj(head -> String.valueOf(head * LN3))
                .collect(Collectors.joining(", ", "[", "]"));
        return "SELECT 'r' AS run, 7 AS step, 'sample' AS phase, '%s' AS group_id, %d AS sample, '%1$s?' AS prompt, '%1$s' AS problem_id, '' AS chat, 'end_of_sequence' AS stop_reason, '' AS answer, '%s' AS completion, %sD AS reward, map('judge/a', 'It says [1].', 'judge/b', '%s') AS extra"
                .formatted(group, sample, text, reward, value);
    }

    private static List<Row> asked(String sql, String... rows) {
        return spark.sql(Query.over(String.join(" UNION ALL ", rows), sql)).collectAsList();
    }

    private static List<String> taught(String phase, String sql, String... overrides) {
        String yaml = """
                {models: {policy: {type: random-llama, alphabet: a}}, task: addition, rewards: math,
                 phases: [{%s, task: {type: query, sql: "%s", columns: {prompt: prompt, %s}}}]}
                """.formatted(
                phase, sql, phase.contains("sft") ? "completion: completion" : "chosen: chosen, rejected: rejected");
        PhaseRecipe read = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("my.yaml"))
                .read("my.yaml", yaml, List.of(overrides))
                .lastPhase();
        String rows = String.join(
                " UNION ALL ",
                row("g", 0, "a", 3),
                row("g", 1, "cut", 2).replace("end_of_sequence", "length"),
                row("g", 2, "b", 1));
        String files = stored.resolve("rollouts").toString();
        spark.sql("SELECT *, array(true) AS trained FROM (%s)".formatted(rows))
                .write()
                .mode("ignore")
                .parquet(files);
        Table table = ((Query) read.task()).over("SELECT * FROM parquet.`%s`".formatted(files));
        DataOrigin guarded = QueriedRollouts.guarded(new DataOrigin.Rows(spark.sql(table.sql())), table, List.of(read));
        return ((DataOrigin.Rows) guarded)
                .rows().collectAsList().stream().map(row -> row.mkString(">")).toList();
    }

    @Test
    void aPolicyLearnsFromNoCutCompletionUnlessTheQueryAsks() {
        String pairs = "SELECT chosen, rejected FROM rollout_pairs";

        assertThat(taught("type: sft", "SELECT completion FROM rollouts")).containsExactlyInAnyOrder("a", "b");
        assertThat(taught("type: sft", "SELECT completion FROM rollouts WHERE stop_reason <> ''"))
                .hasSize(3);
        assertThat(taught("type: sft", "SELECT answer AS completion FROM rollouts"))
                .hasSize(3);
        assertThat(taught("type: dpo", pairs)).containsExactlyInAnyOrder("a>cut", "a>b");
        assertThat(taught("type: reward-model", pairs)).hasSize(3);
    }

    @Test
    void cutCompletionsAreLeftOutHoweverAQueryReadsThem() {
        String latest =
                "SELECT chosen, rejected, depth FROM rollout_pairs WHERE step = (SELECT max(step) FROM rollouts)";
        String both = "SELECT chosen AS completion FROM rollout_pairs UNION SELECT upper(completion) FROM rollouts";

        assertThat(taught("type: dpo", latest)).containsExactlyInAnyOrder("a>cut>2", "a>b>1");
        assertThat(taught("type: sft", both)).containsExactlyInAnyOrder("a", "A", "B");
        assertThat(taught("type: sft", "SELECT upper(completion) AS completion FROM rollouts"))
                .hasSize(2);
        assertThat(taught("type: sft", "SELECT array(completion) AS completion FROM rollouts"))
                .hasSize(2);
        assertThat(taught("type: sft", "SELECT completion FROM rollouts", "phases[0].task.whole-only=false"))
                .hasSize(3);
    }

    private static void assertNumbers(Row pair, double agreement, double bald, double disagreement) {
        assertThat(pair.<Double>getAs("agreement")).isCloseTo(agreement, within(1e-9));
        assertThat(pair.<Double>getAs("bald")).isCloseTo(bald, within(1e-5));
        assertThat(pair.<Double>getAs("disagreement")).isCloseTo(disagreement, within(1e-9));
    }

    @Test
    void headsThatDisagreeSayHowLittleIsKnownOfAPair() {
        // The probabilities 3/4, 3/4 and 1/4 have the mean 7/12: H(7/12) - H(1/4) = 0.679193 - 0.562335.
        Row pair = asked("TABLE rollout_pairs", row("g", 0, "worse", 1, 0, 0, 1), row("g", 1, "better", 3, 1, 1, 0))
                .get(0);
        assertThat(pair.<Boolean>getAs("labelled")).isFalse();
        assertThat(pair.<String>getAs("chosen")).isEqualTo("better");
        assertThat(pair.<String>getAs("rejected")).isEqualTo("worse");
        assertThat(pair.<Double>getAs("margin")).isEqualTo(2);
        assertNumbers(pair, 2 / 3.0, 0.116858, 4 * LN3 / 3);
    }

    @Test
    void aLabelSaysWhichReplyIsBetterWhateverTheJudgeDoes() {
        String better = row("g", 0, "labelled", 1, 0, 0).replace("map(", "map('label', 'chosen', ");
        String worse = row("g", 1, "liked", 3, 1, 1).replace("map(", "map('label', 'rejected', ");
        Row pair = asked("TABLE rollout_pairs", worse, better).get(0);
        assertThat(pair.<String>getAs("chosen")).isEqualTo("labelled");
        assertThat(pair.<Boolean>getAs("labelled")).isTrue();
        assertThat(pair.<Double>getAs("margin")).isEqualTo(-2);
        assertNumbers(pair, 0, 0, 0);
    }

    @Test
    void headsThatAgreeLeaveNothingToLearn() {
        Row pair = asked("TABLE rollout_pairs", row("g", 0, "better", 1, 500, 500), row("g", 1, "worse", 0, -500, -500))
                .get(0);
        assertNumbers(pair, 1, 0, 0);
    }

    @Test
    void aGroupHasNoPairOfEqualTextsNorOfRepliesWithoutReward() {
        String lost = row("g", 3, "lost", 0, 1, 1).replace("0.0D AS", "double('NaN') AS");
        List<Row> pairs = asked(
                "SELECT chosen, rejected FROM rollout_pairs",
                row("g", 0, "a", 1, 1, 1),
                row("g", 1, "b", 0, 1, 1),
                row("g", 2, "a", 1, 1, 1),
                lost,
                row("alone", 0, "c", 1, 1, 1));
        assertThat(pairs).hasToString("[[a,b]]");
    }

    @Test
    void equalRewardsAreNoPreferenceUnlessTheQueryAsksForThem() {
        String pairs = "SELECT concat(chosen, rejected) FROM rollout_pairs ";
        String[] rows = {
            row("g", 0, "a", 0),
            row("g", 1, "b", 0),
            row("g", 2, "c", 1),
            labelled(row("h", 0, "x", 0) + " UNION ALL " + row("h", 1, "y", 0))
        };

        for (String rest : List.of("ORDER BY 1", "WHERE margin <= 0.5 OR margin = 1 ORDER BY margin DESC, 1")) {
            assertThat(asked(pairs + rest, rows)).as(rest).hasToString("[[ca], [cb], [xy]]");
        }
        assertThat(asked(pairs + "WHERE margin = 0 ORDER BY 1", rows)).hasToString("[[ab], [xy]]");
        assertThat(asked("SELECT 1 / (1 + exp(-margin)) AS chosen_probability FROM rollout_pairs", rows))
                .hasSize(4);
    }

    @Test
    void aJudgeWithOneHeadSaysNothingOfDoubt() {
        Row pair = asked("TABLE rollout_pairs", row("g", 0, "a", 1, 1), row("g", 1, "b", 0, 0))
                .get(0);
        assertThat(pair.<Double>getAs("margin")).isEqualTo(1);
        assertThat(pair.<Object>getAs("agreement")).isNull();
        assertThat(pair.<Object>getAs("bald")).isNull();
        assertThat(pair.<Object>getAs("disagreement")).isNull();
    }

    @Test
    void depthCountsFromTheBestAndTheWorst() {
        List<Row> pairs = asked(
                "SELECT concat(chosen, rejected) FROM rollout_pairs WHERE depth <= 1 OR depth = 3 ORDER BY 1",
                row("g", 0, "a", 5, 1, 1),
                row("g", 1, "b", 4, 1, 1),
                row("g", 2, "c", 3, 1, 1),
                row("g", 3, "d", 2, 1, 1),
                row("g", 4, "e", 1, 1, 1));
        assertThat(pairs).hasToString("[[ac], [ae], [bc], [cd], [ce]]");
    }

    /** Spark takes a join for as large as both sides multiplied. */
    @Test
    void theFewRowsOfAJoinLieInOneFile(@TempDir Path folder) {
        String join = "SELECT string(a.id) AS prompt FROM range(100000) a JOIN range(100000) b ON a.id = b.id + 99900";
        Task table = new Table(
                "",
                join,
                Map.of("prompt", "prompt"),
                Map.of(),
                new HeldOut.Share(0),
                9,
                BadRowAction.DROP,
                BadRowAction.REFUSE,
                new Decontamination.None(),
                Truncation.NONE,
                new Preprocessing.Standard(),
                "",
                "",
                "");
        Task opened = Datasets.opened(
                new JavaSparkContext(spark.sparkContext()),
                table,
                null,
                new RequiredColumns(false, false, false, new TreeMap<>(), new TreeMap<>()),
                new org.apache.hadoop.fs.Path(folder.toString()),
                told -> {});
        assertThat(opened.size(Split.TRAIN)).isEqualTo(100);
        assertThat(folder.toFile().list((at, name) -> name.endsWith(".parquet")))
                .hasSize(1);
    }

    /** The query that a method has. */
    private static String sql(String method) {
        Object file = new Yaml()
                .load(Objects.requireNonNull(
                        ComponentRegistry.of(new PhasePlugin()).methods().get(method)));
        return new ObjectMapper().valueToTree(file).at("/keys/task/sql").textValue();
    }

    /** Two replies to a problem of their own, of which the first has the higher reward. */
    private static String pair(String group, int... heads) {
        return row(group, 0, "good", 1, heads) + " UNION ALL " + row(group, 1, "bad", 0, new int[heads.length]);
    }

    /** Copies of a pair, each for a problem of its own. */
    private static String copies(int count, String pair) {
        return """
            SELECT run, step, phase, concat(group_id, id) AS group_id, sample, concat(prompt, id) AS prompt, problem_id,
              chat, stop_reason, answer, completion, reward, extra
            FROM (%s) CROSS JOIN range(%d)\
            """.formatted(pair, count);
    }

    @Test
    void upoMixesCertainWideAndLabelledPairsAndSoftensWhatIsInDoubt() {
        // The bald of the first three kinds is 0, 0.116858 and 0.332074.
        Map<String, List<Double>> labels = asked(
                        sql("upo"),
                        copies(401, pair("certain", 1, 1, 1)),
                        copies(100, pair("wide", 1, 1, -1).replace("1.0D AS", "5.0D AS")),
                        copies(300, pair("disputed", 2, 2, -2)),
                        copies(
                                300,
                                labelled(pair("seed", 1, 1, 1)).replace("7 AS step, 'sample'", "5 AS step, 'score'")),
                        pair("outvoted", 1, -1, -1),
                        pair("truncated", 1, 1, 1).replaceFirst("end_of_sequence", "length"),
                        pair("alike", 1, 1, 1).replace("0.0D AS", "1.0D AS"),
                        pair("before", 1, 1, 1).replace("7 AS step, 'sample'", "6 AS step, 'other'"))
                .stream()
                .collect(Collectors.groupingBy(
                        pair -> pair.getString(0).replaceFirst("\\?.*", ""),
                        Collectors.mapping(pair -> pair.getDouble(4), Collectors.toList())));

        assertThat(labels).containsOnlyKeys("certain", "wide", "disputed", "seed");
        assertThat(labels.get("certain")).hasSize(401).allMatch(label -> label > 1 - 1e-9);
        assertThat(labels.get("wide"))
                .hasSize(100)
                .allMatch(label -> Math.abs(label - (1 - 0.116858 / (2 * Math.log(2)))) < 1e-6);
        // 20% and 40% of 300, within three standard deviations.
        assertThat(labels.get("disputed")).hasSizeBetween(39, 81);
        assertThat(labels.get("seed")).hasSizeBetween(95, 145).containsOnly(1.0);
    }

    @Test
    void labelsAreAskedForWhereHeadsDisagree() {
        // The margins of the agreed pair are further apart, but both heads are sure of its order.
        List<Row> asked = asked(
                sql("active-reward-model"),
                labelled(pair("agreed", 4, 9)),
                labelled(pair("disputed", 1, -1)),
                pair("unlabelled", 2, 1));
        assertThat(asked).extracting(pair -> pair.<String>getAs("prompt")).containsExactly("disputed?");
    }

    /** A pair as a task has it, the better reply first. */
    private static String labelled(String pair) {
        return pair.replace("map(", "map('label', if(sample = 0, 'chosen', 'rejected'), ");
    }

    /** A reply of a policy to a question that all are asked. */
    private static String drawn(int policy, int sample, String text) {
        // Published models that no phase trains all have the same version.
        return row("of " + policy, sample, text, 0)
                        .replaceFirst("'[^']*' AS prompt", "'q=' AS prompt")
                        .replace("'sample' AS phase", "'of %d' AS phase".formatted(policy))
                + ", 0 AS node, 0 AS policy_version";
    }

    @Test
    void polarComparesTwoRepliesOfAPolicyWithOneOfAnother() {
        List<Row> triples = asked(
                sql("polar"),
                drawn(1, 0, "aaaa"),
                drawn(1, 1, "aaab"),
                drawn(2, 0, "bbbb"),
                drawn(2, 1, "bbba"),
                // Told apart by its length alone.
                drawn(3, 0, "cccccc"),
                drawn(3, 1, "cccccd"),
                // Says nothing of its own.
                drawn(4, 0, "dddd"),
                drawn(4, 1, "dddd"));
        assertThat(triples)
                .extracting(triple -> String.join(" ", triple.getString(0), triple.getString(2), triple.getString(3)))
                .satisfiesExactly(
                        first -> assertThat(first).isIn("q=aaaa\nq= aaab bbbb", "q=aaaa\nq= aaab dddd"),
                        second -> assertThat(second).isIn("q=bbbb\nq= bbba aaaa", "q=bbbb\nq= bbba dddd"));
    }

    @Test
    void conversationsThatEndAlikeStayApartAndTruncatedCompletionsStayOut() {
        String[] rows = Stream.of("one", "two")
                .map(chat -> (pair(chat) + " UNION ALL "
                                + row(chat, 2, "cut", 9).replace("end_of_sequence", "length"))
                        .replace(chat + "?", "Add one.")
                        .replace("'' AS chat", "'%s' AS chat".formatted(chat)))
                .toArray(String[]::new);
        String finished =
                "SELECT prompt, chat, chosen, rejected FROM rollout_pairs WHERE chosen_stop_reason <> 'length' ORDER"
                        + " BY chat";
        for (String sql : List.of(sql("self-rewarding"), sql("temporal-self-rewarding"), finished)) {
            assertThat(asked(sql, rows)).as(sql).hasToString("[[Add one.,one,good,bad], [Add one.,two,good,bad]]");
        }
    }
}
