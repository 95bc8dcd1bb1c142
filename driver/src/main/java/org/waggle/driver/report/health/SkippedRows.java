package org.waggle.driver.report.health;

import java.util.Optional;
import org.waggle.common.warning.WarningKind;

/** Warns when the validation loss skips held-out rows that the phase could not train on. */
record SkippedRows() implements Hint {
    @Override
    public WarningKind kind() {
        return WarningKind.SKIPPED_VALIDATION_ROWS;
    }

    @Override
    public Optional<String> seenIn(RecentMetrics recent) {
        return recent.skipped() == 0
                ? Optional.empty()
                : Optional.of(
                        "the validation loss skips %.0f of the held-out rows: they lack a completion, pair or valid label, are labelled as bad, or exceed the model's context length"
                                .formatted(recent.skipped()));
    }
}
