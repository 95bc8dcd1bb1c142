package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.integration.component.Faults;

/**
 * One and the same command begins a run, goes on with it whenever its driver was killed, and does nothing at its end.
 */
@Tag("faults")
class AutoResumeIT {
    private static final int LAST = 7;

    @TempDir
    private Path folder;

    @Test
    void theSameCommandAgainAndAgainFinishesTheRun() throws Exception {
        String recipe = Waggle.tiny(folder);
        RunFiles expected = TinyRun.copyTo(folder.resolve("expected"));
        RunFiles run = new RunFiles(folder.resolve("run"));
        String[] command = {
            "train", recipe, "--resume", "auto", "--run", run.root().toString()
        };

        Faults.plant(folder, "gradient-2", Faults.Kind.PAUSE);
        Faults.plant(folder, "gradient-5", Faults.Kind.PAUSE);
        kill(Faults.paused(folder, "gradient-2"), command);
        kill(Faults.paused(folder, "gradient-5"), command);
        diedElsewhere(run.root());
        Waggle.Outcome last = Waggle.spark("local[2]", command);
        Waggle.Outcome again = Waggle.spark("local[2]", command);

        assertThat(last.code()).as(last.err()).isZero();
        assertThat(last.out()).contains("resuming after step 4 of 7 steps");
        assertThat(run.model(LAST)).isEqualTo(expected.model(LAST));
        assertThat(run.ledger()).isEqualTo(expected.ledger());
        assertThat(Waggle.run("audit", run.root().toString()).code()).isZero();
        assertThat(again.code()).as(again.err()).isZero();
        assertThat(again.out()).contains("Already finished: tiny, 7 steps; nothing was left to do.");
    }

    private void kill(Path when, String... command) throws Exception {
        try (WaggleProcess process = WaggleProcess.start(folder, command)) {
            process.await(when).kill();
        }
    }

    /** As if the driver's machine were another one, whose silence is almost over. */
    private static void diedElsewhere(Path run) throws Exception {
        FileTime then = FileTime.from(Instant.now().minusSeconds(57));
        for (String file : new String[] {"epoch-000002", "heartbeat-000002"}) {
            Path path = run.resolve("lease").resolve(file);
            Files.writeString(
                    path, Files.readString(path).replaceFirst("\"machine\" : \"[^\"]*\"", "\"machine\" : \"x\""));
            Files.setLastModifiedTime(path, then);
        }
    }

    @Test
    void aResumedRunTakesTheSettingsThatRunningOutOfMemoryAdvises() throws Exception {
        RunFiles run = TinyRun.copyTo(folder.resolve("run"));
        String root = run.root().toString();

        Waggle.Outcome longer = Waggle.spark(
                "local[2]",
                "train",
                "--resume",
                root,
                "--set=phases.grpo.steps=6",
                "--set=engine.slots=4",
                "--set=engine.micro-batch-tokens=16");
        Waggle.Outcome otherLanes = Waggle.run("train", "--resume", root, "--set=engine.lanes=3");

        assertThat(longer.code()).as(longer.err()).isZero();
        assertThat(longer.out()).contains("resuming after step " + LAST);
        assertThat(Waggle.run("audit", root).code()).isZero();
        assertThat(otherLanes.code()).isEqualTo(2);
        assertThat(otherLanes.err()).contains("may change only", "--set engine.slots=8");
    }

    @Test
    void theRecipeWithThoseSettingsResumesAsTheRunsFolderDoes() throws Exception {
        String recipe = Waggle.tiny(folder);
        RunFiles run = TinyRun.copyTo(folder.resolve("run"));
        byte[] unchanged = run.model(LAST);
        run.deleteCheckpoint(LAST);
        RunFiles named = RunFiles.copyOf(run.root(), folder.resolve("named"));
        String smaller = "--set=engine.micro-batch-tokens=10";

        Waggle.Outcome auto =
                Waggle.spark("local[2]", "train", recipe, "--resume=auto", "--run=" + run.root(), smaller);
        Waggle.spark("local[2]", "train", "--resume=" + named.root(), smaller);

        assertThat(auto.code()).as(auto.err()).isZero();
        // Micro-batches that split a group round differently, which shows that the setting was applied.
        assertThat(run.model(LAST)).isEqualTo(named.model(LAST)).isNotEqualTo(unchanged);
    }

    @Test
    void anotherSeedIsRefusedAndOtherStateReplicasAreNot() throws Exception {
        String recipe = Waggle.tiny(folder);
        String run = TinyRun.copyTo(folder.resolve("run")).root().toString();

        Waggle.Outcome outcome = Waggle.run("train", recipe, "--resume", "auto", "--run", run, "--seed", "2");

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err())
                .isEqualTo(
                        "waggle: Cannot resume " + run
                                + ": its recipe differs from the one given in seed (pass the same recipe, or choose another --run)\n");
        String one = "--set=engine.state-replicas=1";
        assertThat(Waggle.spark("local[2]", "train", recipe, "--resume", "auto", "--run", run, one)
                        .out())
                .contains("Already finished");
        assertThat(Waggle.spark("local[2]", "train", "--resume", run, one).out())
                .contains("Already finished");
        assertThat(Waggle.run("train", "--resume", run, "--set=engine.state-replicas=3")
                        .err())
                .contains("state-replicas: 3 (must be 1, 2 or auto)");
    }
}
