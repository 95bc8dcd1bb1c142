package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.episode.TrlDifference;
import org.waggle.common.warning.WarningKind;

/** Warns when code written for TRL trains differently in Waggle, and a recipe key would restore TRL's behavior. */
record DiffersFromTrl(TrlDifference difference) implements Hint {
    @Override
    public WarningKind kind() {
        return switch (difference) {
            case REASONING -> WarningKind.TRL_REASONING_IN_CONTENT;
            case LIST_RESULTS -> WarningKind.TRL_LIST_RESULTS;
            case CALL_ORDER -> WarningKind.TRL_CALL_ORDER;
            case MODULE_STATE -> WarningKind.TRL_MODULE_STATE;
            case MALFORMED_CALLS -> WarningKind.TRL_MALFORMED_CALLS;
            case MAX_TURNS -> WarningKind.TRL_MAX_TURNS;
        };
    }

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
