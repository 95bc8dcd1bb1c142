package org.waggle.driver.dataset.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.driver.dataset.validation.RowStatus;

/** Formats the numbers of kept and dropped dataset rows for display. */
public final class DataCounts {
    private DataCounts() {}

    /**
     * Returns a summary such as {@code 12 rows: 9 to train on, 2 held out, 1 dropped as invalid (1: column 'a' is null,
     * as in x line 3)}.
     */
    public static String of(SnapshotManifest manifest) {
        String reasons = manifest.dropped().stream().map(DataCounts::shown).collect(Collectors.joining("; "));
        // The count of invalid rows comes last, so the reasons directly follow it.
        return of(manifest.counts()) + (reasons.isEmpty() ? "" : " (" + reasons + ")");
    }

    private static String shown(SnapshotManifest.Dropped dropped) {
        return "%,d: %s".formatted(dropped.rows(), dropped.reason())
                + (dropped.example().isEmpty() ? "" : ", as in " + dropped.example());
    }

    /** Returns a summary such as {@code 12 rows: 9 to train on, 2 held out, 1 dropped as too long}. */
    public static String of(Map<RowStatus, Long> counts) {
        long rows = counts.values().stream().mapToLong(Long::longValue).sum();
        List<String> parts = new ArrayList<>();
        for (RowStatus status : RowStatus.values()) {
            long count = counts.getOrDefault(status, 0L);
            if (count > 0 || status == RowStatus.TRAIN || status == RowStatus.HELD_OUT) {
                parts.add("%,d %s".formatted(count, status.text()));
            }
        }
        return "%,d rows: %s".formatted(rows, String.join(", ", parts));
    }
}
