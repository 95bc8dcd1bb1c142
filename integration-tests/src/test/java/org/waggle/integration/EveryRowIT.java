package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.integration.DataPreview.GRPO;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Task;

/** Every row of a table is trained on, held out or reported, as Spark wrote it. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class EveryRowIT {
    private static final List<String> COMPLETIONS = List.of(
            "yes", "no", "So, it is \\frac{1}{2}", "a\\b", "5\" nail", "{\"a\": \"b\"}", "two\nlines", "end,\\");

    @TempDir
    Path folder;

    private DataPreview data;

    @BeforeEach
    void createModel() throws IOException {
        data = new DataPreview(folder);
    }

    @ParameterizedTest
    @CsvSource({"1, csv", "2, csv", "3, orc", "4, parquet", "5, json"})
    void repeatsCountAndNeverCrossTheSplit(long number, String format) throws IOException {
        Seed seed = new Seed(number);
        List<Row> usable = IntStream.range(0, 300)
                .mapToObj(i -> RowFactory.create(
                        "Question " + Math.floorMod(seed.at("prompt").at(i).bits(), 60),
                        COMPLETIONS.get(Math.floorMod(seed.at("reply").at(i).bits(), COMPLETIONS.size()))))
                .toList();
        List<Row> all = new ArrayList<>(usable);
        all.addAll(List.of(RowFactory.create(null, "yes"), RowFactory.create("Long", "z ".repeat(5000))));
        Path path = written(all, format, Map.of());

        String shown = data.shown("{path: '%s', invalid: drop}".formatted(path), "sft");

        List<Row> trained = rows(Split.TRAIN);
        List<Row> heldOut = rows(Split.HELD_OUT);
        assertThat(shown).contains("302 rows:", "1 dropped as too long", "1 dropped as invalid");
        assertThat(heldOut).isNotEmpty().map(row -> row.get(0)).doesNotContainAnyElementsOf(prompts(trained));
        trained.addAll(heldOut);
        assertThat(counts(trained)).isEqualTo(counts(usable));
    }

    @ParameterizedTest
    @CsvSource({"2, \\", "4, \\", "5, \\", "5, \""})
    void sparksCsvReadsBackWithEitherEscapeCharacter(int index, String escape) throws IOException {
        List<Row> rows = List.of(RowFactory.create("Q", COMPLETIONS.get(index)));

        data.shown("{path: '%s'}".formatted(written(rows, "csv", Map.of("escape", escape))), "sft");

        assertThat(rows(Split.TRAIN)).isEqualTo(rows);
    }

    @ParameterizedTest
    @CsvSource({
        "train-0.jsonl, test-0.jsonl, /*.jsonl",
        "rows.jsonl, dev/rows.jsonl, '/{rows.jsonl,dev/*}'",
        "data.jsonl, holdout.jsonl, ''",
        "data.jsonl, Held_Out.jsonl, /*"
    })
    void filesThatAreNamedAsTestDataAreHeldOut(String train, String test, String pattern) throws IOException {
        data.file("test/" + train, "{'prompt':'A','completion':'1'}", "{'prompt':'B','completion':'2'}");
        data.file("test/" + test, "{'prompt':'Exam','completion':'3'}");

        data.shown("{path: '%s'}".formatted(folder.resolve("test") + pattern), "sft");

        assertThat(prompts(rows(Split.TRAIN))).containsExactlyInAnyOrder("A", "B");
        assertThat(prompts(rows(Split.HELD_OUT))).containsExactly("Exam");
    }

    @ParameterizedTest
    @CsvSource({
        "json, split, train/test/train, 40, 20",
        "csv, Split, Training/TEST/, 40, 20",
        "parquet, data_split, train/validation/test, 20, 20",
        "json, set, train/test/train, 40, 20",
        "parquet, subset, train/test/web-dev, 40, 20",
        "orc, split, train/dev/val, 20, 40"
    })
    void rowsThatAColumnMarksAreNeverTrainedOn(String format, String column, String marks, int trained, int heldOut)
            throws IOException {
        Path path = marked(format, column, marks.split("/", -1));

        String shown = data.shown("{path: '%s'}".formatted(path), "sft");

        assertThat(rows(Split.TRAIN))
                .hasSize(trained)
                .noneMatch(row -> row.get(1).equals("b"));
        assertThat(rows(Split.HELD_OUT))
                .hasSize(heldOut)
                .noneMatch(row -> row.get(1).equals("a"));
        assertThat(shown).contains("60 rows:").doesNotContain("unread-columns");
        assertThat(shown.contains("20 left out as test rows")).isEqualTo(trained + heldOut < 60);
    }

    @ParameterizedTest
    @CsvSource({"test, test, ''", "train, train, ''", "train, test, ', held-out: 0.05'"})
    void marksThatAllRowsShareOrThatAStatedSplitOverridesAreIgnored(String first, String others, String keys)
            throws IOException {
        Path path = marked("json", "split", first, others, others);

        data.shown("{path: '%s'%s}".formatted(path, keys), "sft");

        assertThat(rows(Split.HELD_OUT)).hasSizeBetween(1, 9);
        assertThat(rows(Split.TRAIN)).hasSize(60 - rows(Split.HELD_OUT).size());
    }

    /** Writes 20 rows for each mark, whose completions are a, b and c. */
    private Path marked(String format, String column, String... marks) {
        Path path = folder.resolve("table");
        List<Row> rows = IntStream.range(0, 60)
                .mapToObj(i -> RowFactory.create("Question " + i, String.valueOf((char) ('a' + i % 3)), marks[i % 3]))
                .toList();
        SharedSpark.session()
                .createDataFrame(
                        rows, StructType.fromDDL("prompt string, completion string, %s string".formatted(column)))
                .write()
                .format(format)
                .option("header", true)
                .save(path.toString());
        return path;
    }

    @ParameterizedTest
    @CsvSource({"60, false", "8, false", "60, true"})
    void theTurnsOfAConversationShareASplit(int conversations, boolean hasHistory) throws IOException {
        data.file("a.jsonl", turns(conversations, "Topic #", hasHistory));

        data.shown("{path: '%s'}".formatted(folder.resolve("a.jsonl")), "sft");

        assertThat(counts(rows(Split.HELD_OUT).stream()
                        .map(row -> RowFactory.create(row.get(1)))
                        .toList()))
                .isNotEmpty()
                .allSatisfy((reply, turns) -> assertThat(turns).isEqualTo(3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", held-out: 0.9"})
    void conversationsThatAllOpenAlikeAreSplitByWhatFollows(String keys) throws IOException {
        data.file("a.jsonl", turns(60, "Hi", false));

        data.shown("{path: '%s'%s}".formatted(folder.resolve("a.jsonl"), keys), "sft");

        assertThat(rows(Split.HELD_OUT)).isNotEmpty();
        assertThat(rows(Split.TRAIN)).isNotEmpty();
        // Every conversation's first row is the shared opening, and the other two stay together.
        assertThat(rows(Split.HELD_OUT).stream()
                        .collect(Collectors.groupingBy(row -> row.get(1), Collectors.counting()))
                        .values())
                .filteredOn(any -> keys.isEmpty())
                .allMatch(turns -> turns == 2);
    }

    /** Returns a row for each of three turns. Every reply is the number of its conversation. */
    private static String[] turns(int conversations, String opening, boolean hasHistory) {
        List<String> rows = new ArrayList<>();
        for (int i = 0; i < conversations; i++) {
            List<String> messages = new ArrayList<>();
            for (String question : List.of(opening.replace("#", String.valueOf(i)), "And?", "Why?")) {
                String pair = "{'role':'user','content':'%s'},{'role':'assistant','content':'No. %d'}";
                String history = "{'prompt':'%s','completion':'No. %d','history':[%s]}"
                        .formatted(question, i, String.join(",", messages));
                messages.add(pair.formatted(question, i));
                rows.add(hasHistory ? history : "{'messages':[%s]}".formatted(String.join(",", messages)));
            }
        }
        return rows.toArray(String[]::new);
    }

    @ParameterizedTest
    @CsvSource({"Ann has 2., Ann has 2.~~How many?", "Q: How many? A: 2, How many?"})
    void aTablesTextIsAPassageUnlessItWasMadeFromTheQuestion(String text, String prompt) throws IOException {
        data.file("a.jsonl", "{'question':'How many?','text':'%s','answer':'2'}".formatted(text));

        data.shown(data.asParquet("a.jsonl", "a.parquet"), "sft");

        assertThat(prompts(rows(Split.TRAIN))).containsExactly(prompt.replace('~', '\n'));
    }

    @Test
    void rlNeedsNoSolutionsAndAcceptsEveryAnswer() throws IOException {
        data.file("a.jsonl", "{'problem':'A','solution':'%s','answer':'1'}".formatted("z ".repeat(5000)));
        data.file("b.jsonl", "{'problem':'B','answer':'2'}");
        data.asParquet("a.jsonl", "a.parquet");
        data.asParquet("b.jsonl", "b.parquet");
        String task = "{path: '%1$s/a.parquet', held-out: '%1$s/b.parquet'}".formatted(folder);
        String squad = data.file("c.jsonl", "{'question':'Q','context':'C','answers':{'text':['a','b']}}");

        assertThat(data.shown(task, GRPO, "rewards.r=math")).contains("1 to train on, 1 held out");
        assertThat(data.shown(squad, GRPO, "rewards.r=exact-match")).contains("[\"a\",\"b\"]");
    }

    @Test
    void aPatternOfOnlyTestFilesIsMeant() throws IOException {
        data.file("a/test.jsonl", "{'prompt':'A','completion':'1'}");
        data.file("a/dev.jsonl", "{'prompt':'B','completion':'2'}");

        data.shown("{path: '%s/a/*.jsonl'}".formatted(folder), "sft");

        assertThat(prompts(rows(Split.TRAIN))).containsExactlyInAnyOrder("A", "B");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Tickets of March\n", "Tickets;;\n;;\n", "Tickets, March\n\n"})
    void theColumnsBelowATitleAreDetected(String title) throws IOException {
        Path file = Files.writeString(folder.resolve("a.csv"), title + "Id;Question;Answer\n1;Hi, you;Ho\n");

        data.shown("{path: '%s'}".formatted(file), "sft");

        assertThat(rows(Split.TRAIN)).containsExactly(RowFactory.create("Hi, you", "Ho"));
    }

    private Path written(List<Row> rows, String format, Map<String, String> options) {
        Path path = folder.resolve("table");
        Dataset<Row> table =
                SharedSpark.session().createDataFrame(rows, StructType.fromDDL("prompt string, completion string"));
        table.write().format(format).option("header", true).options(options).save(path.toString());
        return path;
    }

    private List<Row> rows(Split split) {
        Task task = data.task();
        Seed any = new Seed(0);
        return LongStream.range(0, task.size(split))
                .mapToObj(index -> task.problem(any, split, index))
                .map(problem -> RowFactory.create(problem.prompt(), task.demonstration(problem, any)))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static List<Object> prompts(List<Row> rows) {
        return rows.stream().map(row -> row.get(0)).toList();
    }

    private static Map<Row, Long> counts(List<Row> rows) {
        return rows.stream().collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }
}
