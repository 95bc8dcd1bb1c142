package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The Java that the manual shows is Waggle's public API. A change that fails here breaks users' programs, and needs an
 * upgrade step in the changelog.
 */
class JavaExamplesTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");
    private static final Pattern NAME = Pattern.compile("public (?:final )?(?:class|record) (\\w+)");

    @Test
    void everyExampleCompiles(@TempDir Path folder) throws IOException {
        List<Path> sources = new ArrayList<>(files(".java", "examples"));
        for (Path page : files(".md", "README.md", "docs", "examples", "plugins")) {
            for (Matcher block = BLOCK.matcher(Files.readString(page)); block.find(); ) {
                Matcher name = NAME.matcher(block.group(1));
                assertThat(name.find()).as("a public type in %s", page).isTrue();
                sources.add(Files.writeString(folder.resolve(name.group(1) + ".java"), block.group(1)));
            }
        }

        Path classes = folder.resolve("classes");
        new UserJar(classes).compile(sources);

        assertThat(classes.resolve("com/example/Brief.class")).exists();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "common.architecture.ImageInput",
                "common.architecture.Multimodal",
                "common.data.Scores",
                "common.failure.RunException",
                "common.spi.ColumnReader",
                "common.spi.CompletionVerifier",
                "common.spi.LearnedReward",
                "common.spi.ModelUse",
                "common.spi.Task",
                "common.spi.ToolEpisode",
                "common.spi.Tracker",
                "driver.cli.Main",
                "driver.observe.ObservedRun",
                "driver.spark.KryoTypes",
                "explore.environment.StepSimulator",
                "explore.nap.BlackBox",
                "ml.PolicyModel",
                "ml.PolicyTrainer",
                "ml.RewardEvaluator"
            })
    void theTypesThatTheTextNamesAreAccessible(String name) throws ClassNotFoundException {
        assertThat(Class.forName("org.waggle." + name, false, getClass().getClassLoader()))
                .isPublic();
    }

    private static List<Path> files(String ending, String... roots) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String root : roots) {
            try (Stream<Path> all = Files.walk(Path.of("..", root))) {
                all.filter(file -> file.toString().endsWith(ending)
                                && !file.toString().contains("/target/"))
                        .forEach(found::add);
            }
        }
        return found;
    }
}
