package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * With what the chart says of authentication and encryption, executors work, and the result is the same to the last
 * byte.
 */
@Tag("faults")
class EncryptedClusterIT {
    private static final int LAST = 7;

    @Test
    void theChartsSettingsChangeNothingOfTheResult(@TempDir Path folder) throws IOException {
        String recipe = Waggle.tiny(folder);
        RunFiles expected = TinyRun.copyTo(folder.resolve("plain"));

        List<String> command = new ArrayList<>(
                List.of("train", recipe, "--run", folder.resolve("encrypted").toString()));
        setting(command, "spark.executor.memory", "1g");
        setting(command, "spark.cores.max", "2");
        // Kubernetes' own way to give the secret is known to its master alone.
        setting(command, "spark.authenticate.secret", "0123456789abcdef");
        HelmChart.of(folder, HelmChart.LEAST)
                .application()
                .at("/sparkConf")
                .properties()
                .forEach(each -> {
                    if (each.getKey().matches("spark\\.(authenticate|(network\\.crypto|io\\.encryption|plugins).*)")) {
                        setting(command, each.getKey(), each.getValue().asText());
                    }
                });
        Waggle.Outcome outcome = Waggle.spark("local-cluster[2,1,1024]", command.toArray(String[]::new));

        assertThat(outcome.code()).as(outcome.err()).isZero();
        RunFiles run = new RunFiles(folder.resolve("encrypted"));
        assertThat(run.model(LAST)).isEqualTo(expected.model(LAST));
        assertThat(run.rollouts()).isEqualTo(expected.rollouts());
    }

    private static void setting(List<String> command, String key, String value) {
        command.addAll(List.of("--conf", key + "=" + value));
    }
}
