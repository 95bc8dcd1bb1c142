package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.integration.component.Faults;

/** A run survives a machine that stops responding for good, and gives the same weights as in local mode. */
@Tag("faults")
class FrozenMachineIT {
    @ParameterizedTest
    @CsvSource({"checkpoint, 2, false", "gradient, 1, true"})
    void aRunGoesOnOnceSparkHasRemovedTheFrozenExecutor(
            String moment, int replicas, boolean isEncrypted, @TempDir Path folder) throws Exception {
        DisturbedRuns runs = DisturbedRuns.withOneEpoch(folder);
        if (moment.equals("gradient")) {
            Faults.plant(folder, "gradient-5", Faults.Kind.WAIT);
        }
        Map<String, String> settings = FrozenTransfersIT.settings(isEncrypted);
        try (StandaloneCluster cluster = StandaloneCluster.start(folder, 2, settings)) {
            List<String> options = new ArrayList<>(cluster.settings());
            options.addAll(ChildJvms.ofExecutors("-D%s=%s".formatted(Faults.FOLDER, folder)));
            options.add("--set=engine.state-replicas=" + replicas);
            settings.forEach((key, value) -> options.add("--conf=" + key + "=" + value));
            try (WaggleProcess process = WaggleProcess.of(folder, runs.command("run", options))) {
                process.await(
                        moment.equals("gradient")
                                ? Faults.paused(folder, "gradient-5")
                                : runs.run("run").root().resolve("checkpoints/step-000004"));
                cluster.freeze(0);
                Faults.release(folder, "gradient-5");

                Waggle.Outcome outcome = runs.unharmed("run", process.outcome());

                assertThat(outcome.err()).contains("Lost executor");
            }
        }
    }
}
