package org.waggle.driver.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class YamlArgumentTest {
    @TempDir
    private Path folder;

    private String read(String name) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "{type: addition}");
        return new YamlArgument(file.toString()).read("--task", (source, yaml) -> yaml);
    }

    @ParameterizedTest
    @ValueSource(strings = {"task.yaml", "task.json", "task.txt", "task"})
    void aPartOfARecipeIsReadFromItsFile(String name) throws IOException {
        assertThat(read(name)).isEqualTo("{type: addition}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"questions.jsonl", "Questions.CSV", "questions.jsonl.gz", "questions.parquet"})
    void aDatasetIsNamedAsInARecipe(String name) throws IOException {
        assertThat(read(name)).isEqualTo(folder.resolve(name).toString());
    }

    @Test
    void aFolderOfDataIsNamedToo() {
        assertThat(new YamlArgument(folder.toString()).<String>read("--task", (source, yaml) -> yaml))
                .isEqualTo(folder.toString());
    }
}
