package org.waggle.driver.run.series;

import java.util.List;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.SeriesFolder;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;

/** Records a failed invocation in the series' outcome, which would otherwise still report the one before. */
public record SeriesFailure(Storage storage, SeriesFolder folder, Exception failure) {
    /** Records a recipe that cannot be read, if the series exists and no other driver is at work in it. */
    public void recordWithoutRecipe() {
        tolerating(() -> {
            if (storage.exists(folder.lease())) {
                try (Lease lease = Lease.acquire(storage, folder.lease())) {
                    record(lease, "", List.of());
                }
            }
        });
    }

    /** Records the failure, unless another driver has taken the lease. */
    void record(Lease lease, String metric, List<Warning> warnings) {
        tolerating(() -> {
            lease.check();
            SeriesHistory history = SeriesHistory.of(storage, folder);
            SeriesResult.failed(history.open().orElse(history.next() - 1), metric, reason())
                    .with(warnings)
                    .write(storage, folder.outcome());
        });
    }

    /** The storage may be what failed, and the first failure is the one to report. */
    private void tolerating(Runnable work) {
        try {
            work.run();
        } catch (RunException e) {
            failure.addSuppressed(e);
        }
    }

    private String reason() {
        return Secrets.redact(RunException.in(failure)
                .map(known -> String.valueOf(known.getMessage()))
                .orElseGet(() -> OneLine.of(failure)));
    }
}
