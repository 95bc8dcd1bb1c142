package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.integration.component.Faults;

/** Tuning gives the same result whatever happens to its processes. */
@Tag("faults")
class TuningFaultsIT {
    @TempDir
    private Path folder;

    private TunedRuns runs() {
        return new TunedRuns(folder);
    }

    @Test
    void killedDriversReachTheSameChoiceAndWeights() throws Exception {
        runs().trained("expected", "--tune");
        String[] command = runs().command("run", "--tune", "--resume=auto");

        // In the shared phase, in each round, and after the choice.
        for (String place : List.of("gradient-2", "gradient-5", "gradient-7", "gradient-11")) {
            Faults.plant(folder, place, Faults.Kind.PAUSE);
            try (WaggleProcess process = WaggleProcess.start(folder, command)) {
                process.await(Faults.paused(folder, place)).kill();
            }
        }
        runs().trained("run", "--tune", "--resume=auto");

        assertThat(runs().tuning("run")).isEqualTo(runs().tuning("expected"));
        assertThat(runs().files("run").model(TunedRuns.LAST))
                .isEqualTo(runs().files("expected").model(TunedRuns.LAST));
        assertThat(runs().files("run").ledger())
                .isEqualTo(runs().files("expected").ledger());
    }

    @Test
    void separateExecutorsDropTheSameTrialsAndReachTheSameWeights() throws IOException {
        String tune = "--tune={learning-rate: [1e30, 1e-3, 3e-3]}";
        runs().trained("expected", tune);

        Waggle.Outcome outcome = Waggle.spark("local-cluster[2,1,1024]", runs().command("run", tune));

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out()).contains("trial-1 diverged");
        assertThat(runs().tuning("run")).isEqualTo(runs().tuning("expected"));
        assertThat(runs().files("run").model(TunedRuns.LAST))
                .isEqualTo(runs().files("expected").model(TunedRuns.LAST));
    }
}
