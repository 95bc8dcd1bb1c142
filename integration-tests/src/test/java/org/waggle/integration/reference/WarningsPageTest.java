package org.waggle.integration.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fails when docs/reference/warnings.md is stale; with {@code -Dwaggle.docs.write=true} it writes the file first. */
class WarningsPageTest {
    private static final Path ROOT = Path.of("..");
    private static final Path DOCUMENT = ROOT.resolve("docs/reference/warnings.md");
    private static final Pattern PREFIX = Pattern.compile("\"(hint|warning): ");

    @Test
    void thePageExplainsEveryWarning() throws IOException {
        if (Boolean.getBoolean("waggle.docs.write")) {
            Files.writeString(DOCUMENT, WarningsPage.markdown());
        }
        assertThat(Files.readString(DOCUMENT)).isEqualTo(WarningsPage.markdown());
    }

    @Test
    void onlyTheWarningRecordPrintsThePrefixes() throws IOException {
        List<String> printing = new ArrayList<>();
        for (String module : List.of("common", "executor", "driver", "plugins")) {
            for (Path file : sources(ROOT.resolve(module))) {
                if (PREFIX.matcher(Files.readString(file)).find()) {
                    printing.add(file.getFileName().toString());
                }
            }
        }

        assertThat(printing).containsExactly("Warning.java");
    }

    private static List<Path> sources(Path module) throws IOException {
        try (Stream<Path> files = Files.walk(module)) {
            return files.filter(file -> file.toString().matches(".*/src/main/java/.*\\.java"))
                    .toList();
        }
    }
}
