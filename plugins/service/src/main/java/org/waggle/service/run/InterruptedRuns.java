package org.waggle.service.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;

/** Decides what becomes of the runs that had not ended when their server did. */
record InterruptedRuns(Storage storage) {
    private static final Logger LOG = LoggerFactory.getLogger(InterruptedRuns.class);

    /** A run that brings the server down, as by exhausting its memory, must not keep all others waiting. */
    private static final int MAX_RESTARTS_AT_ONE_STEP = 3;

    /** Returns those that can go on by themselves, oldest first, and records why the others cannot. */
    Map<Path, Submission> resumable(List<Path> folders) {
        List<Map.Entry<Path, Submission>> found = new ArrayList<>();
        for (Path folder : folders) {
            try {
                if (Submission.isIn(storage, folder)
                        && !Submission.read(storage, folder).state().hasEnded()) {
                    Submission next = afterRestart(folder, Submission.read(storage, folder));
                    next.write(storage, folder);
                    found.add(Map.entry(folder, next));
                }
            } catch (RunException e) {
                LOG.warn("Not resuming {}: {}", folder, e.getMessage());
            }
        }
        Map<Path, Submission> ordered = new LinkedHashMap<>();
        found.stream()
                .filter(run -> !run.getValue().state().hasEnded())
                .sorted(Comparator.comparingLong(run -> run.getValue().submitted()))
                .forEachOrdered(run -> ordered.put(run.getKey(), run.getValue()));
        return ordered;
    }

    private Submission afterRestart(Path folder, Submission before) {
        if (!storage.exists(new RunFolder(folder).recipe())) {
            return before.in(
                    RunState.FAILED, "The server ended before it had copied the run's data (submit the run again)");
        }
        if (!before.needs().isEmpty()) {
            return before.in(RunState.STOPPED, "The server was restarted. " + before.afterRestart(folder));
        }
        int step = LatestStep.of(storage, folder).step();
        Submission next = before.restartedAt(step);
        return Collections.frequency(next.restarts(), step) < MAX_RESTARTS_AT_ONE_STEP
                ? next
                : next.in(
                        RunState.FAILED,
                        "The server ended %d times after step %d of this run. See its log, and then continue with waggle.resume(\"%s\")"
                                .formatted(MAX_RESTARTS_AT_ONE_STEP, step, Storage.shown(folder)));
    }
}
