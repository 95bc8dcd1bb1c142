package org.waggle.service.run;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.RunStatus;

/**
 * The recorded runs that a job names as its models. Such a name means the run's final model.
 *
 * @param models the folders of all its models
 */
record ModelRuns(RunQueries runs, Job job, List<Path> models) {
    /**
     * Returns the id of one that has yet to finish.
     *
     * @throws RunException if one has ended without finishing
     */
    Optional<String> unfinished() {
        List<RunStatus> open = models.stream()
                .filter(folder -> !folder.equals(job.folder()) && runs.has(folder))
                .map(runs::status)
                .filter(run -> run.state() != RunState.FINISHED)
                .toList();
        for (RunStatus run : open) {
            if (!run.goesOn()) {
                throw RunException.input(
                        "Cannot use the run %s as a model: it %s, so it has no final model (resume it and then submit this run again, or name the model in one of its checkpoints, such as %s/checkpoints/step-N/policy)",
                        run.id(), run.state() == RunState.FAILED ? "has failed" : "was " + run.state(), run.folder());
            }
        }
        return open.stream().map(RunStatus::id).findFirst();
    }

    /** Waits until all have finished. Throws as {@link #unfinished} does. */
    void await() {
        while (unfinished().isPresent()) {
            // Memory says when a run of this server has ended, so a night's wait reads no files.
            List<Path> active = models.stream().filter(runs::isActive).toList();
            do {
                job.pause(Duration.ofSeconds(active.isEmpty() ? 10 : 1));
            } while (!active.isEmpty() && active.stream().allMatch(runs::isActive));
        }
    }
}
