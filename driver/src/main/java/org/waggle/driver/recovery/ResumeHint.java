package org.waggle.driver.recovery;

import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.progress.Shell;

/**
 * Tells the user how to resume a run.
 *
 * @param run the run folder, as messages show it
 */
public record ResumeHint(String run) {
    /** Returns the hint for a run folder. */
    public static ResumeHint of(RunFolder folder) {
        return new ResumeHint(Storage.shown(folder.root()));
    }

    /** Returns the shell command that resumes the run. */
    public String command() {
        SparkEnv env = SparkEnv.get();
        return command((env == null ? new SparkConf() : env.conf()).get("spark.master", "local"));
    }

    /** A run does not store its master, so without one it would resume on the driver's machine. */
    String command(String master) {
        return master.startsWith("local")
                ? Shell.waggle("train", "--resume", run)
                : Shell.waggle("train", "--resume", run, "--master", master);
    }

    /** Returns the message of a stopped run, given the step of its latest checkpoint, or 0 if it has none. */
    public String stopped(int checkpoint) {
        return "Stopped %s (resume with: %s)"
                .formatted(
                        checkpoint == 0 ? "before the first checkpoint" : "with a checkpoint after step " + checkpoint,
                        command());
    }
}
