package org.waggle.driver.hint;

import java.util.Optional;
import org.waggle.common.episode.TrlDifference;

/** Code that was written for TRL trains on something else here, and a key would give TRL's behavior. */
record DiffersFromTrl(TrlDifference difference) implements Hint {
    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.now(difference.metric()).isPresent() ? Optional.of(difference.hint()) : Optional.empty();
    }

    /** That hint names the same limit. */
    @Override
    public boolean followsFrom(Hint other) {
        return difference == TrlDifference.MAX_TURNS && other instanceof AllCutOff;
    }
}
