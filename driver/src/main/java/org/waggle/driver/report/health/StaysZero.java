package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.spi.Component.Activity;
import org.waggle.common.warning.WarningKind;

/** Warns when a component's activity metric stays at 0, which means that the component has no effect. */
record StaysZero(Activity activity) implements Hint {
    @Override
    public WarningKind kind() {
        return WarningKind.INACTIVE_COMPONENT;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.heldFor(activity.steps(), activity.metric(), count -> count == 0)
                ? Optional.of(activity.metric() + " is 0: " + activity.advice())
                : Optional.empty();
    }
}
