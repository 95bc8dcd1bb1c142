package org.waggle.executor.rollout.episode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.spi.Episode;
import org.waggle.executor.call.guard.Guarded;

class JavaEnvironmentTest {
    /** Writes a word, and then counts up from 0. */
    private static final class Counting implements Agent {
        private int next = -1;

        @Override
        public void start(Episode episode, Chat opening) {}

        @Override
        public Optional<Action> act(List<Observation> observations) {
            int guess = next++;
            return Optional.of(new Action(guess < 0 ? "five" : String.valueOf(guess)));
        }
    }

    @Test
    void theGuidesExampleCompilesAndPlays(@TempDir Path folder) throws IOException {
        Seed seed = new Seed(3);
        compileExample(folder);
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader jar = new URLClassLoader(new URL[] {folder.toUri().toURL()}, before)) {
            Thread.currentThread().setContextClassLoader(jar);

            Trajectory played = new EpisodeLoop(
                            new Guarded<>("guess", new JavaEnvironment("com.example.Guess"), 300), 11, new Counting())
                    .run(new Problem("p", "Hello.", "", Map.of()), seed, 0);

            assertThat(played.opening().toString()).contains("Hello. Guess my digit.");
            assertThat(played.end()).isEqualTo(Trajectory.End.TERMINATED);
            assertThat(played.turns()).hasSize((int) seed.below(10) + 2);
            assertThat(played.turns().get(0).observations()).containsExactly(Observation.user("Write one digit."));
            assertThat(played.turns().get(played.turns().size() - 1).rewards()).isEqualTo(Map.of("success", 1.0));
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private static void compileExample(Path folder) throws IOException {
        String guide = Files.readString(Path.of("../docs/guides/agents/environments.md"));
        Path source = Files.writeString(
                folder.resolve("Guess.java"), guide.split("```java")[1].split("```")[0]);

        int code = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString());

        assertThat(code).isZero();
    }

    @Test
    void everyMethodOfTheInterfaceIsForwarded() {
        assertThat(JavaEnvironment.class.getMethods()).noneMatch(Method::isDefault);
    }

    @Test
    void aClassOfAnotherTypeIsRejected() {
        assertThatThrownBy(() -> new JavaEnvironment("java.lang.String"))
                .hasMessage("Invalid class-name: java.lang.String (must implement org.waggle.common.spi.Environment)");
    }
}
