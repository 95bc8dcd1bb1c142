package org.waggle.service.run;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.files.FullDisk;

/**
 * Holds up a job after a disk has filled. Nothing tells how much room it needs, or for Spark's disks how much there is.
 * So it tries again when its folder's disk has gained room, and otherwise at growing intervals.
 */
final class DiskPause {
    private static final int PROBE_BYTES = 1 << 20;
    private static final Duration CHECK = Duration.ofSeconds(2);
    private static final long LONGEST_SECONDS = 1800;

    private final Storage storage;
    private final Job job;
    private long seconds = 15;
    private volatile String reason = "";

    DiskPause(Storage storage, Job job) {
        this.storage = storage;
        this.job = job;
    }

    /** Begins a pause if a full disk caused the failure, and returns whether it did. */
    boolean beginsWith(Throwable failure) {
        reason = FullDisk.explain(failure)
                .map(full -> "The queue is paused because a disk is full, and goes on once there is room. "
                        + String.valueOf(full.getMessage()).lines().findFirst().orElse(""))
                .orElse("");
        return !reason.isEmpty();
    }

    /** Returns the message of a pause that has begun; otherwise empty. */
    String reason() {
        return reason;
    }

    /** Waits until the job should try again. */
    void await() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        seconds = Math.min(2 * seconds, LONGEST_SECONDS);
        try {
            // The free space of a disk that others use is never quite steady.
            double enough = 1.5 * freeBytes() + PROBE_BYTES;
            do {
                job.pause(CHECK);
            } while ((freeBytes() < enough && deadline - System.nanoTime() > 0) || isFull());
        } finally {
            reason = "";
        }
    }

    private long freeBytes() {
        return Storage.reading(
                job.folder(),
                () -> storage.fileSystem(job.folder()).getStatus(job.folder()).getRemaining());
    }

    /** A quota shows only in a write. */
    private boolean isFull() {
        Path probe = new Path(job.folder(), ".waggle-room");
        try {
            storage.replace(probe, new byte[PROBE_BYTES]);
            storage.delete(probe);
            return false;
        } catch (RunException e) {
            return FullDisk.explain(e).isPresent();
        }
    }
}
