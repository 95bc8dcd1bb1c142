package org.waggle.driver.dataset.validation;

import java.util.HashSet;
import java.util.Set;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.reader.RowLocation;

/** Tracks a partition's invalid rows, keeping the location of the first one for each reason. */
final class BadRows {
    private static final int MAX_REASONS = 8;

    private final RowLocation location;
    private final Set<String> reasons = new HashSet<>();

    BadRows(RowLocation location) {
        this.location = location;
    }

    /** Returns the record for an invalid row, which must be the current row of {@code location}. */
    Row dropped(Row row, String reason) {
        boolean isFirst = reasons.size() < MAX_REASONS && reasons.add(reason);
        return isFirst
                ? ValidatedRows.invalid(reason, location.kept(row), TaskContext.getPartitionId())
                : ValidatedRows.invalid(reason);
    }
}
