package org.waggle.driver.run.journal;

import java.util.List;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.observe.metrics.MetricsLine;

/** Saves the last finished step and the report of a run or job that is failing. */
public record FailureSaving(Storage storage, RunFolder folder, Lease lease, Log log) {
    /**
     * Saves nothing if this driver was replaced. Never throws: a second failure is printed, and suppressed by the
     * first.
     *
     * @param lastStep saves a checkpoint, if the state is intact and has none yet
     */
    public void after(Exception failure, Runnable lastStep) {
        if (Failures.is(FailureKind.FENCED, failure)) {
            return;
        }
        save("last finished step", lastStep, failure);
        save("report", this::writeReport, failure);
    }

    private void writeReport() {
        List<MetricsLine> lines = Reports.lines(storage, folder);
        if (!lines.isEmpty()) {
            Reports.write(storage, folder, lines);
        }
    }

    private void save(String what, Runnable saving, Exception first) {
        try {
            lease.check();
            saving.run();
        } catch (Exception second) {
            first.addSuppressed(second);
            String reason =
                    Failures.known(second).map(RunException::getMessage).orElseGet(() -> OneLine.ofRoot(second));
            log.accept("The %s could not be saved: %s".formatted(what, OneLine.of(reason)));
        }
    }
}
