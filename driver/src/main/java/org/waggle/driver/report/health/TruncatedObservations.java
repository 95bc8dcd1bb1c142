package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.episode.EpisodeMetrics;
import org.waggle.common.message.Term;
import org.waggle.common.warning.WarningKind;

/** Warns when observations are truncated, so that the policy sees only their beginning. */
record TruncatedObservations() implements Hint {
    @Override
    public WarningKind kind() {
        return WarningKind.TRUNCATED_OBSERVATIONS;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        double share = recent.now(EpisodeMetrics.TRUNCATED_OBSERVATIONS).orElse(0);
        return share > 0
                ? Optional.of(("%d%% of the observations are truncated, so the policy and the rewards miss their ends;"
                                + " raise episodes.max-observation-tokens and " + Term.KEY.of("max-tokens")
                                + ", or return shorter results")
                        .formatted(Math.max(1, Math.round(100 * share))))
                : Optional.empty();
    }
}
