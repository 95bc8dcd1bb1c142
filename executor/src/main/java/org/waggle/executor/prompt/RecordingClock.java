package org.waggle.executor.prompt;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;

/** A clock that records whether it has been read. */
final class RecordingClock extends Clock {
    private final Clock clock;
    private boolean read;

    RecordingClock(Clock clock) {
        this.clock = clock;
    }

    boolean wasRead() {
        return read;
    }

    @Override
    public Instant instant() {
        read = true;
        return clock.instant();
    }

    @Override
    public ZoneId getZone() {
        return clock.getZone();
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return clock.withZone(zone);
    }
}
