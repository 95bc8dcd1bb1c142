package org.waggle.driver.dataset.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Seed;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.driver.dataset.layout.DatasetCard;
import org.waggle.executor.prompt.task.DataFormat;

class FolderLayoutTest {
    private static final Storage STORAGE = new Storage(new Configuration());

    @TempDir
    private Path folder;

    /** In a name, # stands for the suffix of a single shard. */
    private DataFiles write(String names) throws IOException {
        for (String name : names.split(" ", -1)) {
            Path file = folder.resolve(name.replace("#", "-00000-of-00001"));
            Files.createDirectories(file.getParent());
            Files.writeString(file, name.endsWith(".json") ? "{}" : "some rows");
        }
        return new DataFiles(STORAGE, new FileSchemaInference(STORAGE, folder.toString()).format());
    }

    private String names(DataFiles files, DataFile.Use use) {
        return files.list(folder.toString()).stream()
                .filter(file -> file.use() == use)
                .map(file -> file.name().replace("-00000-of-00001", "#"))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        data/train#.parquet data/test#.parquet dataset_infos.json README.md | data/train#.parquet | data/test#.parquet
        train.jsonl dev.jsonl test.jsonl extra.jsonl | train.jsonl | dev.jsonl
        sums_train1.csv sums_train2.tsv sums-Test.csv | sums_train1.csv sums_train2.tsv | sums-Test.csv
        training_data/train.jsonl training_data/val.jsonl | training_data/train.jsonl | training_data/val.jsonl
        train/a.jsonl train/test_cases.jsonl test/a.jsonl | train/a.jsonl train/test_cases.jsonl | test/a.jsonl
        training_data/reviews_train.csv training_data/reviews_test.csv | training_data/reviews_train.csv | training_data/reviews_test.csv
        main/train/a.train.csv main/train/a.dev.tsv main/train/b_dev.csv | main/train/a.train.csv main/train/b_dev.csv | main/train/a.dev.tsv
        train/a.csv eval/b_train.csv eval/b_test.csv | train/a.csv | eval/b_test.csv eval/b_train.csv
        contest.jsonl latest.jsonl eval.jsonl | contest.jsonl latest.jsonl | eval.jsonl
        domain=hotel/a.csv domain=train/a.csv | domain=hotel/a.csv domain=train/a.csv | ''
        env=dev/a.csv env=prod/a.csv | env=dev/a.csv env=prod/a.csv | ''
        mode=test/a.csv mode=train/a.csv | mode=train/a.csv | mode=test/a.csv
        split=extra/a.csv split=test/a.csv split=train/a.csv | split=train/a.csv | split=test/a.csv
        a.jsonl manifest.json | a.jsonl | ''
        a.parquet lengths.json notes.txt | a.parquet | ''
        main/train#.parquet main/test#.parquet socratic/train#.parquet | main/train#.parquet | main/test#.parquet
        train_gen#.parquet train_prefs#.parquet test_gen#.parquet test_prefs#.parquet | train_prefs#.parquet | test_prefs#.parquet
        dataset_dict.json train/data#.arrow train/cache-1f.arrow train/state.json test/data#.arrow | train/data#.arrow | test/data#.arrow
        """)
    void trainIsTrainedOnAndValidationElseTestIsHeldOut(String all, String train, String heldOut) throws IOException {
        DataFiles files = write(all);

        assertThat(names(files, DataFile.Use.TRAIN)).isEqualTo(train);
        assertThat(names(files, DataFile.Use.HELD_OUT)).isEqualTo(heldOut);
        assertThat(files.hasHeldOutSplit(folder.toString())).isEqualTo(!heldOut.isEmpty());
    }

    @Test
    void theDatasetCardNamesConfigurationsAndSplits() throws IOException {
        DataFiles files = write("en/train.jsonl de/a1.jsonl de/b.jsonl de/a/old.jsonl");
        Files.writeString(folder.resolve("README.md"), """
                ---
                configs:
                - {config_name: en, data_dir: en}
                - config_name: de
                  default: true
                  data_files: [{split: train, path: de/a*}, {split: test, path: [de/b.jsonl]}]
                ---
                """);

        assertThat(names(files, DataFile.Use.TRAIN)).isEqualTo("de/a1.jsonl");
        assertThat(names(files, DataFile.Use.HELD_OUT)).isEqualTo("de/b.jsonl");
    }

    @Test
    void noPatternOfACardCrashes() {
        String letters = "ab/*?[]{}\\!^-(),.";
        for (int trial = 0; trial < 2000; trial++) {
            Seed seed = new Seed(trial);
            String pattern = IntStream.range(0, 6)
                    .mapToObj(
                            i -> String.valueOf(letters.charAt((int) seed.at(i).below(letters.length()))))
                    .collect(Collectors.joining());
            DatasetCard.Config config = DatasetCard.configs(
                            "card", "---\nconfigs: [{data_files: 'x%s'}]\n---".formatted(pattern))
                    .get(0);

            assertThat(config.split("train.csv")).as(pattern).isEmpty();
        }
    }

    @Test
    void aFolderOfTestFilesIsNotTrainedOn() throws IOException {
        DataFiles files = write("test.jsonl");

        assertThatThrownBy(() -> files.requireTrainingFiles(folder.toString()))
                .hasMessageContaining("it has only validation or test files");
        assertThat(files.of(folder.toString())).hasSize(1);
    }

    @Test
    void aFileUriMayBeEscaped() throws IOException {
        Path file = Files.writeString(folder.resolve("my sums+1 %.jsonl"), "{}");

        assertThat(new DataFiles(STORAGE, DataFormat.JSONL)
                        .of(file.toUri().toString())
                        .get(0)
                        .getPath()
                        .getName())
                .isEqualTo("my sums+1 %.jsonl");
    }
}
