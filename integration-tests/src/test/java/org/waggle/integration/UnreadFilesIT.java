package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.driver.table.FileRows;

/** A file that may hold rows is read, or stops the run. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class UnreadFilesIT {
    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void writeModel() throws IOException {
        data = new DataPreview(folder);
    }

    /** Writes a row into each file, and returns the folder's task. In a name, # stands for the suffix of a shard. */
    private String write(String names) throws IOException {
        for (String name : names.replace("#", "-00000-of-00002").split(" ", -1)) {
            data.file("a/" + name, "{'prompt':'%s','completion':'1'}".formatted(name));
        }
        return "{path: '%s', format: jsonl}".formatted(folder.resolve("a"));
    }

    @Test
    void documentsBesidePlainTextsStopTheRun() throws IOException {
        String task = write("notes.txt README.md").replace("jsonl", "text");
        data.shown(task, "sft");
        assertThat(data.refusals()).isEmpty();

        write("guide.md");
        data.shown(task, "sft");
        assertThat(data.refusals()).singleElement().asString().contains("guide.md");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        train#.jsonl | extra.csv
        train#.jsonl | train-00001-of-00002.csv
        train#.jsonl | train_extra#.jsonl
        train.jsonl | extra#.parquet
        train.jsonl | test.csv
        train.jsonl validation.jsonl | test.csv
        data/train#.jsonl data/validation#.jsonl | test.csv
        train_data.jsonl validation.jsonl | test.csv
        train/part-00000-1f3a.c000.json validation/part-00000-2b.c000.json | test/part-00000-9c4e.c000.csv
        sums_train.jsonl sums_dev.jsonl | sums_test.csv
        train.jsonl test.jsonl | extra.jsonl
        train.jsonl test.jsonl | more/b.json
        train_2025.jsonl test.jsonl | train_2024.csv
        strength_training.jsonl | sleep.jsonl
        strength_training/a.jsonl | sleep/a.jsonl
        main/train.jsonl | more/b.jsonl
        2025/train.jsonl | 2024/train.csv
        tickets.2025.jsonl | tickets.2024.csv
        sums.jsonl/part-0.jsonl | sums.jsonl/extra.csv
        part1.jsonl | part2.zip
        part1.jsonl | part2.jsonl.xz
        part1.jsonl | more/part2.7z
        part1.jsonl | more/part2
        part1.jsonl | metadata/part2.csv
        jan.jsonl | feb.xlsx
        """)
    void aFileThatMayHoldRowsStopsTheRun(String read, String unread) throws IOException {
        data.shown(write(read + " " + unread), "sft");

        assertThat(data.refusals())
                .singleElement()
                .asString()
                .contains("are not read: %s. To".formatted(unread.replace("#", "-00000-of-00002")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md eval.yaml main/train#.jsonl main/test#.jsonl socratic/train#.jsonl socratic/test#.jsonl",
                "create_dataset.py data/train_prefs#.jsonl data/train_sft#.jsonl data/train_gen#.jsonl"
                        + " data/test_prefs#.jsonl data/test_gen#.jsonl",
                ".gitattributes LICENSE data/train#-a09b74b3ef9c3b56.jsonl",
                "plain_text/train#.jsonl plain_text/test#.jsonl plain_text/unsupervised#.jsonl",
                "full/train#.jsonl full/validation#.jsonl full/test#.jsonl full/prompt#.jsonl",
                "_SUCCESS _committed_1 .part-00000.json.crc lang=en/part-00000-1f.c000.json",
                "train.jsonl train.csv train.jsonl.xz data/train#.parquet validation.jsonl test.jsonl test.csv",
                "train.jsonl validation.jsonl test.jsonl test_ids.txt",
                "train.jsonl validation.jsonl eval_results.csv test_predictions.csv test_ids.txt",
                "train.jsonl test.jsonl dev.csv",
                "data/train#.jsonl train.csv data.zip images/a.png images.tar.gz paper.pdf requirements.txt",
                "helpful-base/train.jsonl helpful-base/test.jsonl red-team-attempts/red_team_attempts.jsonl",
                "sums.json/part-0.json sums.csv",
                "train.json dev.json tables.json train_gold.sql database/shop/shop.sqlite database/shop/orders.csv"
            })
    void ordinaryFoldersPass(String names) throws IOException {
        assertThat(data.shown(write(names), "sft")).contains("1 to train on");
        assertThat(data.refusals()).isEmpty();
    }

    @Test
    void trlsPreprocessingNeedsNoTestSplit() throws IOException {
        data.shown(write("train.jsonl validation.jsonl test.csv").replace("}", ", preprocessing: trl}"), "sft");

        assertThat(data.refusals()).isEmpty();
    }

    @Test
    void theCardMayPassOverSplitsAndConfigurationsButNotAFileThatItLacks() throws IOException {
        String task = write("en/train.jsonl en/spare.jsonl raw/all.csv");
        Files.writeString(folder.resolve("a/README.md"), """
                ---
                configs:
                - config_name: default
                  data_files: [{split: train, path: en/train*}, {split: spare, path: en/spare*}]
                - {config_name: raw, data_dir: raw}
                ---
                """);

        data.shown(task, "sft");
        assertThat(data.refusals()).isEmpty();
        data.shown(write("extra.jsonl"), "sft");
        assertThat(data.refusals()).singleElement().asString().contains("not read: extra.jsonl. To");
    }

    @Test
    void jsonBesideParquetIsMetadataOnlyIfItHasNoRows() throws IOException {
        data.file("rows.jsonl", "{'prompt':'Hi','completion':'1'}");
        data.asParquet("rows.jsonl", "a/train-00000-of-00002.parquet");
        data.file("a/lengths.json", "{'longest':3,'labels':['a','b']}");
        data.file("a/extra.jsonl", "{'q':'Ho','a':'2'}");
        data.file("a/nested.json", "{'data':[{'q':'Ho','a':'2'}]}");
        data.file("a/pandas.json", "{'prompt':{'0':'Ho'},'completion':{'0':'2'}}");

        data.shown("{path: '%s'}".formatted(folder.resolve("a")), "sft");

        assertThat(data.refusals()).singleElement().asString().contains(": extra.jsonl, nested.json, pandas.json. To");
        assertThatThrownBy(() ->
                        new FileRows(SharedSpark.session(), folder.resolve("a").toString()))
                .hasMessageContainingAll("train-00000-of-00002.parquet and extra.jsonl", "different formats");
    }

    @Test
    void thePatternsOfTheMessageReadTheFileOrLeaveItOut() throws IOException {
        data.shown(write("data/train#.jsonl data/train-00001-of-00002.jsonl data/test#.jsonl extra.jsonl"), "sft");
        String[] patterns = Pattern.compile("'/[^']*'")
                .matcher(data.refusals().get(0))
                .results()
                .map(found -> "{path: %s}".formatted(found.group()))
                .toArray(String[]::new);

        assertThat(data.shown(patterns[0], "sft")).contains("3 to train on, 1 held out");
        assertThat(data.shown(patterns[1], "sft")).contains("2 to train on, 1 held out");
        assertThat(data.refusals()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"new.csv", "2024/train.csv", "feb.xlsx", "part2.zip"})
    void inferenceLeavesOutNoFileInAnotherFormat(String other) throws IOException {
        write("train.jsonl README.md " + other);

        assertThatThrownBy(() ->
                        new FileRows(SharedSpark.session(), folder.resolve("a").toString()))
                .hasMessageContainingAll("train.jsonl and " + other, "different formats");
    }
}
