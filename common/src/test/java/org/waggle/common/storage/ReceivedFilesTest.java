package org.waggle.common.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReceivedFilesTest {
    @TempDir
    Path driver;

    @TempDir
    Path executor;

    private Path write(String name, String text) throws IOException {
        return Files.writeString(driver.resolve(name), text);
    }

    private Optional<Path> send(Path file) throws IOException {
        return new FileBundle(file.toFile().getName(), file, List.of(file)).writeNext(executor);
    }

    @Test
    void prefersTheExecutorsOwnFileThenTheOriginalThenTheCopy() throws IOException {
        Path script = write("serve.sh", "#!/bin/sh");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        send(script);
        ReceivedFiles received = new ReceivedFiles(executor);

        assertThat(received.locate("serve.sh")).contains(script);
        Files.delete(script);
        assertThat(received.locate("serve.sh").orElseThrow())
                .hasContent("#!/bin/sh")
                .isExecutable();
        Files.writeString(executor.resolve("serve.sh"), "from --files");
        assertThat(received.locate("serve.sh")).isEmpty();
    }

    @Test
    void aFileIsSentAgainOnlyIfItHasChanged() throws IOException {
        assertThat(send(write("words.txt", "old"))).isPresent();
        assertThat(send(write("words.txt", "old"))).isEmpty();
        assertThat(send(write("words.txt", "new"))).isPresent();
        Files.delete(driver.resolve("words.txt"));

        assertThat(new ReceivedFiles(executor).locate("words.txt").orElseThrow())
                .hasContent("new");
    }

    @Test
    void deletingABundleKeepsTheOriginalsAndRestoresTheLinksOfOtherBundles() throws IOException {
        ReceivedFiles received = new ReceivedFiles(executor);
        Path large = write("large.bin", "not sent");
        for (String name : List.of("kept.py", "deleted.py")) {
            Path code = write(name, "");
            Path words = write("words.txt", name);
            new FileBundle(name, code, List.of(code), List.of(code, words), List.of(words)).writeNext(executor);
            Files.delete(code);
            assertThat(received.copy(name)).isPresent();
        }

        received.delete(FileBundle.prefix("deleted.py") + "000000");

        assertThat(received.copy("deleted.py")).isEmpty();
        assertThat(received.list("waggle-copy-")).hasSize(1);
        assertThat(executor.resolve("words.txt")).hasContent("kept.py");
        assertThat(large).hasContent("not sent");
    }

    @ParameterizedTest
    @CsvSource({"-60000, sent", "60000, other"})
    void aStaleDataFileGivesWayToTheSentOneButOneThatIsInUseDoesNot(long laterMillis, String expected)
            throws IOException {
        Path code = write("reward.py", "same");
        Files.createDirectory(driver.resolve("data"));
        Path words = write("data/words.txt", "sent");
        write("data/large.bin", "not sent");
        new FileBundle("reward.py", code, List.of(code), List.of(code, words), List.of()).writeNext(executor);
        new FileBundle("words.txt", words, List.of(words)).writeNext(executor);
        Files.setLastModifiedTime(
                write("data/words.txt", "other"), FileTime.fromMillis(System.currentTimeMillis() + laterMillis));
        ReceivedFiles received = new ReceivedFiles(executor);

        Path located = received.locate("reward.py").orElseThrow();

        assertThat(located.resolveSibling("data/words.txt")).hasContent(expected);
        assertThat(located.resolveSibling("data/large.bin")).hasContent("not sent");
        assertThat(received.locate("words.txt").orElseThrow()).hasContent(expected);
    }

    @Test
    void anExecutorThatJoinsAfterTheLastWriteUsesTheSharedLog() throws IOException {
        Path log = write("log.txt", "sent");
        Path archive =
                new FileBundle("log.txt", log, List.of(log)).writeNext(executor).orElseThrow();
        long now = System.currentTimeMillis();
        Files.setLastModifiedTime(write("log.txt", "appended"), FileTime.fromMillis(now + 60_000));
        Files.setLastModifiedTime(archive, FileTime.fromMillis(now + 120_000));

        assertThat(new ReceivedFiles(executor).locate("log.txt")).contains(log);
    }

    @Test
    void otherCodeAtTheDriversPathIsNotRunButItsNeighborsAreFound() throws IOException {
        Path code = write("reward.py", "sent");
        Path words = write("words.txt", "cat");
        write("large.bin", "not sent");
        new FileBundle("reward.py", code, List.of(code), List.of(code, words), List.of(words))
                .writeNext(executor.resolve(new UUID(1, 2).toString()));
        write("reward.py", "edited");

        Path located = new ReceivedFiles(executor).locate("reward.py").orElseThrow();

        assertThat(located).hasContent("sent");
        assertThat(located.resolveSibling("large.bin")).hasContent("not sent");
        assertThat(executor.resolve("words.txt")).hasContent("cat");
    }
}
