package org.waggle.executor.call.python;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.storage.FileBundle;

class PythonDataTest {
    @TempDir
    Path project;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        HERE.glob("*.txt")                    | a.txt
        glob.glob(f'{HERE}/a*.txt')           | a.txt
        HERE.rglob("*.txt")                   | a.txt more/c.txt
        HERE.glob("**/*.txt")                 | a.txt more/c.txt
        Path(__file__).parent.iterdir()       | a.txt b.csv
        os.listdir(os.path.dirname(__file__)) | a.txt b.csv
        load("b.csv").split("*")              | b.csv
        """)
    void sendsTheFilesThatCodeListsBesideItself(String code, String expected) throws IOException {
        Path folder = project.resolve("code");
        Files.createDirectories(folder.resolve("more"));
        for (String name : List.of("a.txt", ".hidden.txt", "b.csv", "more/c.txt")) {
            Files.createFile(folder.resolve(name));
        }
        Path source = Files.writeString(folder.resolve("reward.py"), code);
        PythonData data = new PythonData(project);
        data.addSource(source);

        assertThat(data.bundle("reward.py", source).files())
                .map(file -> folder.relativize(file).toString())
                .containsExactly((expected + " reward.py").split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        HERE.glob("*.txt")           | large.txt
        glob.glob("large/*.txt")     | large
        Path("large").glob("*.txt")  | large/a.txt large/large.txt
        Path("small").glob("*.txt")  | ``
        row["large"]                 | ``
        """)
    void namesTheGlobbedFilesThatDoNotFit(String code, String expected) throws IOException {
        for (String name : List.of("a.txt", "large.txt", "large/a.txt", "large/large.txt", "small/a.txt")) {
            Files.createDirectories(project.resolve(name).getParent());
            try (RandomAccessFile file =
                    new RandomAccessFile(project.resolve(name).toFile(), "rw")) {
                file.setLength(name.endsWith("large.txt") ? FileBundle.MAX_BYTES + 1 : 1);
            }
        }
        Path source = Files.writeString(project.resolve("reward.py"), code);
        PythonData data = new PythonData(project);
        data.addSource(source);

        assertThat(data.bundle("reward.py", source).unsent().stream()
                        .map(file -> project.relativize(file).toString())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void sendsTheSmallFilesThatLiteralsName() throws IOException {
        List<String> named =
                List.of("code/schema.json", "code/rubric.txt", "code/prompts/a.j2", "data/words.txt", "up.db");
        List<String> others = List.of("code/.env", "code/prompts/.token", "code/large.bin", "data/train.jsonl");
        for (String name : Stream.concat(named.stream(), others.stream()).toList()) {
            Files.createDirectories(project.resolve(name).getParent());
            Files.createFile(project.resolve(name));
        }
        try (RandomAccessFile large =
                new RandomAccessFile(project.resolve("code/large.bin").toFile(), "rw")) {
            large.setLength(FileBundle.MAX_BYTES + 1);
        }
        Path source = Files.writeString(project.resolve("code/reward.py"), """
            # It's an odd quote.
            load(HERE / "schema.json", f"{HERE}/rubric.txt", HERE / f"prompts/{name}.j2", HERE / "../up.db")
            load('data/words.txt', ".env", "large.bin", ".", "..", "/", "")
            """);
        PythonData data = new PythonData(project);
        data.addSource(source);

        FileBundle bundle = data.bundle("reward.py", source);

        assertThat(bundle.files())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(Stream.of(source), named.stream().map(project::resolve))
                                .toList());
        assertThat(bundle.links()).contains(project.resolve("data"));
    }
}
