package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.executor.engine.decoding.RolloutActivations;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/** Whole runs that train on their rollouts' activations. A miss would change no result, so the test reads the log. */
@EnabledIf("hasKernels")
@Tag("slow")
class ActivationReuseIT {
    private static final int LAST = 7;

    static boolean hasKernels() {
        return CpuArithmetic.expected().kernels();
    }

    /** Three lanes share the cache, their groups refill the slots, and an evaluation precedes some rollouts. */
    @Test
    void everyMicroBatchIsReusedAndTheWeightsAreThoseOfGradientCheckpointing(@TempDir Path folder) throws IOException {
        String recipe =
                Waggle.recipe(folder, "tiny.yaml", "epochs: 2\n    mini-batches: 2", "epochs: 1\n    mini-batches: 1");
        List<String> reusing = train(recipe, folder.resolve("auto"), "auto");
        List<String> recomputing = train(recipe, folder.resolve("true"), "true");

        assertThat(reusing).hasSizeGreaterThanOrEqualTo(4 * 3).allMatch(line -> line.startsWith("Reusing"));
        assertThat(recomputing).isEmpty();
        RunFiles run = new RunFiles(folder.resolve("auto"));
        RunFiles expected = new RunFiles(folder.resolve("true"));
        assertThat(run.rollouts()).isEqualTo(expected.rollouts());
        assertThat(run.model(LAST)).isEqualTo(expected.model(LAST)).isNotEqualTo(expected.model(4));
    }

    @Test
    @Tag("faults")
    void executorsTrainTheGroupsThatTheySampled(@TempDir Path folder) throws IOException {
        String recipe =
                Waggle.recipe(folder, "tiny.yaml", "epochs: 2\n    mini-batches: 2", "epochs: 1\n    mini-batches: 1");
        List<String> command = List.of("train", recipe, "--set=engine.lanes=2", "--set=engine.rollout-lanes=2");
        Path log = folder.resolve("reuse.log");
        Path logging = Files.writeString(
                folder.resolve("log4j2.properties"), """
                rootLogger.level = off
                rootLogger.appenderRef.file.ref = file
                appender.file.type = File
                appender.file.name = file
                appender.file.fileName = %s
                logger.reuse.name = %s
                logger.reuse.level = debug
                """.formatted(log, RolloutActivations.class.getName()));
        List<String> onCluster = new ArrayList<>(ChildJvms.ofExecutors("-Dlog4j2.configurationFile=" + logging));
        onCluster.addAll(List.of("--conf=spark.executor.memory=1g", "--set=engine.gradient-checkpointing=auto"));

        RunFiles run = train(command, folder.resolve("cluster"), "local-cluster[2,1,1024]", onCluster);
        RunFiles expected = train(
                command, folder.resolve("local"), "local[2]", List.of("--set=engine.gradient-checkpointing=true"));

        List<String> lines = Files.readAllLines(log);
        assertThat(lines).hasSizeGreaterThanOrEqualTo(4 * 2).allMatch(line -> line.startsWith("Reusing"));
        assertThat(run.model(LAST)).isEqualTo(expected.model(LAST));
    }

    private static RunFiles train(List<String> command, Path run, String master, List<String> options) {
        Waggle.Outcome outcome = Waggle.spark(
                master,
                Stream.of(command, List.of("--run=" + run), options)
                        .flatMap(List::stream)
                        .toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new RunFiles(run);
    }

    /** Returns what the cache logged during the run. */
    private static List<String> train(String recipe, Path run, String checkpointing) {
        StringWriter log = new StringWriter();
        WriterAppender appender =
                WriterAppender.newBuilder().setName("reuse").setTarget(log).build();
        Logger logger = (Logger) LogManager.getLogger(RolloutActivations.class);
        Level before = logger.getLevel();
        appender.start();
        logger.addAppender(appender);
        Configurator.setLevel(logger.getName(), Level.DEBUG);
        try {
            Waggle.Outcome outcome = Waggle.spark(
                    "local[2]",
                    "train",
                    recipe,
                    "--run",
                    run.toString(),
                    "--set=engine.slots=6",
                    "--set=engine.gradient-checkpointing=" + checkpointing);
            assertThat(outcome.code()).as(outcome.err()).isZero();
            return log.toString().lines().toList();
        } finally {
            logger.removeAppender(appender);
            Configurator.setLevel(logger.getName(), before);
        }
    }
}
