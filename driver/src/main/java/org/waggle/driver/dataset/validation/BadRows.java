package org.waggle.driver.dataset.validation;

import java.util.HashSet;
import java.util.Set;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.source.RowPlace;

/** The rows of a partition that make no problem; of the first with each reason is kept where it stands. */
final class BadRows {
    private static final int MOST_REASONS = 8;

    private final RowPlace place;
    private final Set<String> reasons = new HashSet<>();

    BadRows(RowPlace place) {
        this.place = place;
    }

    /** What is told of the row that the place has taken notice of last. */
    Row dropped(Row row, String reason) {
        boolean isFirst = reasons.size() < MOST_REASONS && reasons.add(reason);
        return isFirst
                ? Examined.invalid(reason, place.kept(row), TaskContext.getPartitionId())
                : Examined.invalid(reason);
    }
}
