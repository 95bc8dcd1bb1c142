package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.episode.EpisodeMetrics;
import org.waggle.common.warning.WarningKind;

/** Warns when a tool changes a variable that each worker process has a copy of. */
record ToolKeepsState() implements Hint {
    @Override
    public WarningKind kind() {
        return WarningKind.TRL_MODULE_STATE;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.now(EpisodeMetrics.MODULE_STATE).isPresent()
                ? Optional.of("a tool changes a global variable, of which each worker process has its own copy, where"
                        + " TRL has one process; unless it is a cache, keep the state in an environment class, or set"
                        + " environment.workers: 1")
                : Optional.empty();
    }
}
