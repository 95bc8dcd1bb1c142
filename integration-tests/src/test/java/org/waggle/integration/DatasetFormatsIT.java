package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.table.FileRows;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.BuiltinPlugin;
import org.waggle.executor.model.Models;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** From a short recipe and its files or table to the snapshot and its summary. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class DatasetFormatsIT {
    private static final String GRPO = "{type: grpo, sampler: {settings: {max-tokens: 4}}}";

    private final JavaSparkContext spark =
            JavaSparkContext.fromSparkContext(SharedSpark.session().sparkContext());

    @TempDir
    private Path folder;

    private final List<String> log = new ArrayList<>();

    /** Writes lines in which single quotes stand for double ones, and returns a task without held-out rows. */
    private String write(String name, String... lines) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, String.join("\n", lines).replace('\'', '"'));
        return "{path: '%s', held-out: {share: 0}}".formatted(file);
    }

    private Recipe open(String task, String reward, String phases) throws IOException {
        Storage storage = new Storage(spark.hadoopConfiguration());
        String yaml = """
                models: {policy: {type: random-llama, alphabet: "0123456789+=\\n", max-positions: 16}}
                task: %s
                rewards: {r: %s}
                evaluators: {}
                phases: [%s]
                """.formatted(task, reward, phases);
        Recipe recipe = new RecipeReader(
                        ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin()),
                        new RunResolutionContext(storage, spark.getConf()))
                .read("test.yaml", yaml, List.of());
        return Datasets.opened(
                spark,
                recipe,
                Models.ofNodes(recipe, storage).get(0).spec(),
                storage.qualified(Files.createTempDirectory(folder, "snapshot").toString()),
                log::add);
    }

    private static List<Problem> trained(Task task) {
        return LongStream.range(0, task.size(Split.TRAIN))
                .mapToObj(i -> task.problem(new Seed(1), Split.TRAIN, i))
                .sorted(Comparator.comparing(Problem::prompt))
                .toList();
    }

    @Test
    void aHubFolderIsSummarisedAndItsValidationRowsAreNeverTrainedOn() throws IOException {
        write("hub/train.jsonl", "{'question':'1+1=','answer':2}", "{'question':'1+2=','answer':3,'source':'x'}");
        write("hub/validation.jsonl", "{'question':'1+2=','answer':3}");
        write("hub/test.jsonl", "{'question':'1+3=','answer':4}");
        write("hub/dataset_infos.json", "{}");

        assertThat(trained(open(folder.resolve("hub").toString(), "math", GRPO).task()))
                .extracting(Problem::prompt)
                .containsExactly("1+1=");
        assertThat(log)
                .containsExactly(
                        "data: 3 rows: 1 to train on, 1 held out, 1 dropped as held out elsewhere",
                        "  train files: train.jsonl (train split)",
                        "  held-out files: validation.jsonl (validation split)",
                        "  skipped files: dataset_infos.json (metadata)",
                        "  skipped files: test.jsonl (test split)",
                        "  format: prompt-only",
                        "  columns: answer (answer), question (prompt), source (unused)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dump-09:30:00/part-%d.parquet", "dump/09:30:0%d.parquet"})
    void parquetPathsMayHaveColons(String name) throws IOException {
        Path written = folder.resolve("written");
        SharedSpark.session()
                .range(0, 2, 1, 2)
                .selectExpr("string(id) prompt")
                .write()
                .parquet(written.toString());
        Path dump = Files.createDirectories(folder.resolve(name).getParent());
        try (Stream<Path> files = Files.list(written)) {
            List<Path> parts =
                    files.filter(file -> file.toString().endsWith(".parquet")).toList();
            for (int i = 0; i < parts.size(); i++) {
                Files.move(parts.get(i), folder.resolve(name.formatted(i)));
            }
        }

        assertThat(trained(open("{path: '%s', held-out: 0}".formatted(dump), "finished", GRPO)
                        .task()))
                .extracting(Problem::prompt)
                .containsExactly("0", "1");
    }

    @Test
    void aTableHasTheSameFormatsAsAFile() throws IOException {
        Recipe recipe = open(
                "{type: table, held-out: 0, sql: \"SELECT '1+' instruction, '2=' input, '3' output, 7 id\"}",
                "finished",
                "{type: sft}");

        assertThat(trained(recipe.task())).extracting(Problem::prompt).containsExactly("1+\n\n2=");
        assertThat(log)
                .contains(
                        "  format: Alpaca",
                        "  columns: id (unused), input (prompt_input), instruction (prompt), output (completion)");
    }

    @Test
    void onlySftSkipsCompletionsLabelledAsBad() throws IOException {
        Recipe recipe = open(
                write("kto.csv", "prompt,completion,label", "1+1=,2,True", "1+2=,4,False"),
                "finished",
                "{type: sft}, " + GRPO);

        assertThat(trained(Datasets.forPhase(recipe, recipe.phases().get(0)).task()))
                .extracting(Problem::prompt)
                .containsExactly("1+1=");
        assertThat(trained(Datasets.forPhase(recipe, recipe.phases().get(1)).task()))
                .hasSize(2);
        assertThat(log).contains("data: 2 rows: 1 to train on, 0 held out, 1 labelled as bad and skipped by SFT");
    }

    @Test
    void aPythonRewardGetsEveryColumnWithItsType() throws IOException {
        assertThat(sourceColumns(write("a.jsonl", "{'prompt':'1','target':12}", "{'prompt':'2','nums':[3,4]}")))
                .containsExactly("{'target':12,'nums':null}", "{'nums':[3,4],'target':null}");
        assertThat(sourceColumns(write("a.tsv", "prompt\tn\tcode", "1\t12\t7", "2\t0.5\t007")))
                .containsExactly("{'code':'7','n':12}", "{'code':'007','n':0.5}");
        assertThat(sourceColumns("{type: table, held-out: 0, sql: \"SELECT '1' prompt, array(3, 4) nums\"}"))
                .containsExactly("{'nums':[3,4]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"parquet", "json", "csv"})
    void partitionFoldersAreColumns(String format) throws IOException {
        String path = folder.resolve("system=unrelated/data").toString();
        SharedSpark.session()
                .sql("FROM VALUES ('1', '1/2 + 5%', 7, '09'), ('2', '3', null, '10') t(prompt, answer, level, hour)")
                .write()
                .option("header", true)
                .partitionBy("answer", "level", "hour")
                .format(format)
                .save(path);

        assertThat(trained(open("{path: '%s', held-out: 0}".formatted(path), "reward.py", GRPO)
                        .task()))
                .extracting(problem -> problem.prompt() + "|" + problem.answer() + "|"
                        + ReservedExtra.json(problem, ReservedExtra.COLUMNS).path("level")
                        + ReservedExtra.json(problem, ReservedExtra.COLUMNS).path("hour"))
                .containsExactly("1|1/2 + 5%|7\"09\"", "2|3|null\"10\"");
        if (format.equals("parquet")) {
            assertThat(new FileRows(SharedSpark.session(), path)
                            .table()
                            .schema()
                            .simpleString())
                    .isEqualTo("struct<prompt:string,answer:string,level:bigint,hour:string>");
        }
    }

    @Test
    void aFilesOwnColumnPrecedesItsFoldersName() throws IOException {
        write("own/answer=5/a.jsonl", "{'prompt':'1','answer':'2'}");

        assertThat(trained(open("{path: '%s/own', held-out: 0}".formatted(folder), "math", GRPO)
                        .task()))
                .extracting(Problem::answer)
                .containsExactly("2");
    }

    private List<String> sourceColumns(String task) throws IOException {
        return trained(open(task, "reward.py", GRPO).task()).stream()
                .map(problem -> ReservedExtra.json(problem, ReservedExtra.COLUMNS)
                        .toString()
                        .replace('"', '\''))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'prompt':'1','answer':''} | math | grpo | line 1: column 'answer' is empty (the reward r needs it)
        {'prompt':'1','result':'1'} | math | grpo | line 1: task.columns names no answer among prompt, result
        {'prompt':'1','answer':'one'} | numeric | grpo | line 1: Invalid answer: 'one' (must be a decimal number
        {'prompt':'1234567890123='} | finished | grpo | context length 16, minus max-tokens 4 for sampling
        {'prompt':'1','completions':['1','2'],'labels':[true]} | finished | verifier | line 1: Invalid labels: 1 for 2 steps
        """)
    void whatWouldStopAStepIsReportedWhenTheRowsAreRead(String row, String reward, String phase, String message)
            throws IOException {
        String task = write("a.jsonl", row);

        assertThatThrownBy(() -> open(task, reward, phase.equals("grpo") ? GRPO : "{type: verifier}"))
                .hasMessageContaining(message);
    }
}
