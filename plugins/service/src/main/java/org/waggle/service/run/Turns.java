package org.waggle.service.run;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/**
 * Lets jobs do something one at a time: those of the highest priority first, and then in the order of their submission.
 * A job that is stopped gives up waiting.
 */
final class Turns {
    private static final long STOP_CHECK_MILLIS = 200;

    private final NavigableSet<Place> waiting =
            new TreeSet<>(Comparator.comparingInt(Place::priority).reversed().thenComparingLong(Place::number));
    private @Nullable Place current;

    /**
     * A job's place, which it keeps when it joins again.
     *
     * @param number unique, and higher for later jobs
     * @param canGiveWay whether the job can stop for another, and go on later
     */
    record Place(Job job, int priority, long number, boolean canGiveWay) {}

    /** Takes a place in line, unless the job has one, and returns the number of jobs ahead of it. */
    synchronized int join(Place place) {
        if (current == null || current.equals(place)) {
            current = place;
            return 0;
        }
        waiting.add(place);
        return 1 + waiting.headSet(place).size();
    }

    /** Makes the job that has the turn give way, if one of higher priority waits. */
    synchronized void preempt() {
        if (current != null
                && current.canGiveWay()
                && !waiting.isEmpty()
                && waiting.first().priority() > current.priority()) {
            current.job().preempt();
        }
    }

    synchronized void await(Place place) {
        try {
            place.job().stop().check();
            while (join(place) > 0) {
                wait(STOP_CHECK_MILLIS);
                place.job().stop().check();
            }
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.STOPPED, "Stopped", e);
        }
    }

    synchronized void leave(Place place) {
        waiting.remove(place);
        if (place.equals(current)) {
            current = waiting.pollFirst();
        }
        notifyAll();
    }

    /** Leaves the turn if the job was preempted, and returns whether it was. */
    synchronized boolean giveWay(Place place) {
        boolean wasPreempted = place.job().clearPreemption();
        if (wasPreempted) {
            leave(place);
            join(place);
        }
        return wasPreempted;
    }
}
