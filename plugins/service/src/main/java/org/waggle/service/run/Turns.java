package org.waggle.service.run;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** Lets jobs do something one at a time, in the order in which they joined. A job that is stopped gives up waiting. */
final class Turns {
    private static final long STOP_CHECK_MILLIS = 200;

    private final Set<Job> line = new LinkedHashSet<>();

    /** Takes a place in line, unless the job has one, and returns the number of jobs ahead of it. */
    synchronized int join(Job job) {
        line.add(job);
        return List.copyOf(line).indexOf(job);
    }

    synchronized void await(Job job) {
        try {
            job.stop().check();
            while (join(job) > 0) {
                wait(STOP_CHECK_MILLIS);
                job.stop().check();
            }
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.STOPPED, "Stopped", e);
        }
    }

    synchronized void leave(Job job) {
        line.remove(job);
        notifyAll();
    }
}
