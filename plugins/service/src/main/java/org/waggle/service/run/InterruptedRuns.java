package org.waggle.service.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.RunStart;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.RunProgress;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.Submission;
import org.waggle.service.store.RunRecords;

/** Decides what becomes of the runs that had not ended when their server did. */
record InterruptedRuns(Storage storage, RunRecords records) {
    private static final Logger LOG = LoggerFactory.getLogger(InterruptedRuns.class);

    /** A run that brings the server down, as by exhausting its memory, must not keep all others waiting. */
    private static final int MAX_RESTARTS_AT_ONE_STEP = 3;

    /** Returns those that can go on by themselves, in the order of their turns, and records why the others cannot. */
    Map<Path, Submission> resumable(List<Path> folders) {
        List<Map.Entry<Path, Submission>> found = new ArrayList<>();
        for (Path folder : folders) {
            try {
                if (Submission.isIn(storage, folder)
                        && !Submission.read(storage, folder).state().hasEnded()) {
                    Submission next = afterRestart(folder, Submission.read(storage, folder));
                    records.put(storage, folder, next);
                    found.add(Map.entry(folder, next));
                }
            } catch (RunException e) {
                LOG.warn("Not resuming {}: {}", folder, e.getMessage());
            }
        }
        Map<Path, Submission> ordered = new LinkedHashMap<>();
        found.stream()
                .filter(run -> !run.getValue().state().hasEnded())
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingInt((Submission run) -> run.labels().priority())
                                .reversed()
                                .thenComparingLong(Submission::submitted)))
                .forEachOrdered(run -> ordered.put(run.getKey(), run.getValue()));
        return ordered;
    }

    /** Says how a run goes on once its server has been restarted. */
    static String advice(Submission run, Path folder) {
        if (run.needs().isEmpty()) {
            return "It resumes its runs when it starts again; then wait for this one again";
        }
        return "The run needs %s, so a client must continue it: with waggle.resume(\"%s\"), or by running its waggle.trl script again, with resume_from_checkpoint=True if a step has ended"
                .formatted(String.join(" and ", run.needs()), Storage.shown(folder));
    }

    /** Counts the steps of a tuned run's trials too, since it has none of its own until they have ended. */
    private int steps(RunFolder run) {
        int own = RunProgress.of(storage, run).step();
        return own > 0
                ? own
                : storage.list(run.trials()).stream()
                        .filter(FileStatus::isDirectory)
                        .mapToInt(trial -> RunProgress.of(storage, new RunFolder(trial.getPath()))
                                .step())
                        .sum();
    }

    private Submission afterRestart(Path folder, Submission before) {
        boolean canBePrepared =
                StoredOrder.isIn(storage, folder) && before.needs().isEmpty();
        boolean isPrepared = storage.exists(new RunFolder(folder).recipe());
        if (!isPrepared) {
            new RunStart(storage, new RunFolder(folder)).markInterrupted(before.submitted());
        }
        if (!isPrepared && !canBePrepared) {
            return before.in(
                    RunState.FAILED,
                    "The server ended before it had prepared the run, which needs its client's table or settings (submit the run again)");
        }
        if (!before.needs().isEmpty()) {
            return before.in(RunState.STOPPED, "The server was restarted. " + advice(before, folder));
        }
        int step = steps(new RunFolder(folder));
        Submission next = before.restartedAt(step);
        return Collections.frequency(next.restarts(), step) < MAX_RESTARTS_AT_ONE_STEP
                ? next
                : next.in(
                        RunState.FAILED,
                        "The server ended %d times after step %d of this run. See its log, and then continue with waggle.resume(\"%s\")"
                                .formatted(MAX_RESTARTS_AT_ONE_STEP, step, Storage.shown(folder)));
    }
}
