package org.waggle.driver.hint;

import java.util.Optional;
import org.waggle.common.episode.TrlDifference;

/** Warns when code written for TRL trains differently in Waggle, and a recipe key would restore TRL's behavior. */
record DiffersFromTrl(TrlDifference difference) implements Hint {
    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.now(difference.metric()).isPresent() ? Optional.of(difference.hint()) : Optional.empty();
    }

    /** Omits the hint about the turn limit if {@code AllCutOff} is reported, which names the same limit. */
    @Override
    public boolean followsFrom(Hint other) {
        return difference == TrlDifference.MAX_TURNS && other instanceof AllCutOff;
    }
}
