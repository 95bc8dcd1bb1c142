package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.spi.Resource;
import org.waggle.common.weights.WeightFiles;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.files.ClusterResources;

/** An executor's own disk may hold other files than the driver's. */
@Tag("faults")
class ExecutorCopiesIT {
    /** The driver and the executor each have their own folder at this path, as if they ran on two machines. */
    private static final String OWN = "/proc/self/cwd/target/executor-copies";

    private static final Path MODELS =
            Path.of("../executor/src/test/resources/golden/models").toAbsolutePath();

    @AutoClose
    private static JavaSparkContext spark;

    public record Judge(@Resource(Resource.Kind.MODEL) String model) {}

    public record Code(@Resource(Resource.Kind.PYTHON) String file) {}

    @BeforeAll
    static void start() {
        spark = SparkSessions.open(
                "tests",
                "local-cluster[1,1,600]",
                Map.of(
                        "spark.executor.extraJavaOptions",
                        String.join(" ", ChildJvms.options()),
                        "spark.executor.extraClassPath",
                        ChildJvms.classPath(),
                        "spark.executor.memory",
                        "600m",
                        "spark.ui.enabled",
                        "false"));
    }

    private static boolean install(String weights) {
        try {
            Path folder = Files.createDirectories(Path.of(OWN, "model"));
            Files.copy(Path.of(weights), folder.resolve(WeightFiles.MODEL), StandardCopyOption.REPLACE_EXISTING);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aStaleCopyOfAModelIsRefused() {
        String earlier = MODELS.resolve("llama-linear-rope-wide-head")
                .resolve(WeightFiles.MODEL)
                .toString();
        List<Judge> judge = List.of(new Judge(OWN + "/model"));
        install(earlier);
        EveryExecutor.runOnEach(spark, () -> install(earlier));
        new ClusterResources(spark).prepare(judge);

        install(MODELS.resolve("llama-tied").resolve(WeightFiles.MODEL).toString());

        assertThatThrownBy(() -> new ClusterResources(spark).prepare(judge))
                .hasMessageContaining("has other weights in %s/model than the driver", OWN);
    }

    @Test
    void aGlobbedFileThatIsTooLargeToSendMustBeOnTheExecutor(@TempDir Path project) throws IOException {
        Path large = Files.createDirectories(Path.of(OWN)).resolve("large.txt");
        try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw")) {
            file.setLength(65L << 20);
        }
        Path link = Files.createSymbolicLink(project.resolve("large.txt"), large);
        Path reward = Files.writeString(project.resolve("reward.py"), "WORDS = HERE.glob('*.txt')");
        List<Code> code = List.of(new Code(reward.toString()));

        assertThatThrownBy(() -> new ClusterResources(spark).prepare(code))
                .hasMessageContaining("a glob in its code matches %s, which executor 0", link);
        Files.delete(link);
        Files.move(large, link);
        new ClusterResources(spark).prepare(code);
    }
}
