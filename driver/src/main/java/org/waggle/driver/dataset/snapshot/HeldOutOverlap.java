package org.waggle.driver.dataset.snapshot;

import java.util.Arrays;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.ValidatedRows;

/**
 * Finds the training rows whose question is held out, or left out for tests. Rows must be sorted by question, with
 * held-out rows first.
 */
final class HeldOutOverlap {
    private byte[] heldOut = new byte[0];

    /** Returns the next row's status. */
    RowStatus status(Row row) {
        RowStatus status = ValidatedRows.status(row);
        byte[] question = row.getAs(ValidatedRows.QUESTION);
        if (status == RowStatus.HELD_OUT || status == RowStatus.TEST) {
            heldOut = question;
            return status;
        }
        boolean isForTraining = status.isKept() || status == RowStatus.CONTAMINATED;
        return isForTraining && Arrays.equals(heldOut, question) ? RowStatus.IN_HELD_OUT : status;
    }
}
