package org.waggle.driver.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.spark.Release;

/** The project that {@code docs/guides/rewards.md} tells users to copy. */
class OwnProjectTest {
    private static String inManual(String pattern) throws IOException {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/guides/rewards.md")))
                .results()
                .map(MatchResult::group)
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Tag("slow")
    void theRewardOfTheManualIsNamedByItsJar(@TempDir Path folder) throws IOException {
        Path source = Files.writeString(folder.resolve("Brief.java"), inManual("(?<=```java\n).*?(?=```)"));
        ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString());
        Path jar = folder.resolve("brief.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (String name : new String[] {"com/example/Brief.class", "com/example/Brief$Names.class"}) {
                out.putNextEntry(new JarEntry(name));
                out.write(Files.readAllBytes(folder.resolve(name)));
            }
            out.putNextEntry(new JarEntry("META-INF/services/org.waggle.common.spi.Plugin"));
            out.write(inManual("(?<=\n    )com\\.example\\.\\S+").getBytes(UTF_8));
        }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try {
            assertThat(Said.to(
                            "{\"completion\": \"1234\"}\n{\"completion\": \"12345\"}",
                            "reward",
                            "{type: brief, characters: 4}",
                            "--jars",
                            jar.toString()))
                    .isEqualTo(new Said(0, """
                            {"channels":{"brief":1.0},"reward":1.0}
                            {"channels":{"brief":0.0},"reward":0.0}
                            """, ""));
        } finally {
            Thread.currentThread().setContextClassLoader(before);
            System.clearProperty("spark.jars");
        }
    }

    @Test
    void theProjectOfTheManualAsksForThisVersion() throws IOException {
        assertThat(inManual("(?<=<artifactId>waggle-common</artifactId><version>)[^<]+"))
                .isEqualTo(Release.CURRENT.version());
    }
}
