package org.waggle.agents.composer;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

@Doc("A threshold that a reward channel must reach for lower-priority channels to count.")
public record Gate(
        @Default("1") @Doc("Priority of the channel, >= 1. Channels without a gate have 0.")
        int priority,

        @Default("1") @Doc("Minimum score that passes the gate.")
        double threshold)
        implements Serializable {
    public Gate {
        Check.that(priority >= 1, "priority", priority, "must be >= 1; channels without a gate have 0");
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
    }
}
