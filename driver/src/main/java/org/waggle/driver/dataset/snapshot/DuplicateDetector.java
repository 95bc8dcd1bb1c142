package org.waggle.driver.dataset.snapshot;

import java.util.Arrays;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.ValidatedRows;

/**
 * Detects duplicates and overlap with the held-out set by comparing adjacent rows. Rows must be sorted by question,
 * then with held-out rows first, then by content.
 */
final class DuplicateDetector {
    private byte[] question = new byte[0];
    private byte[] content = new byte[0];
    private boolean heldOut;

    /** Returns the next row's status after deduplication. */
    RowStatus status(Row row) {
        RowStatus status = ValidatedRows.status(row);
        if (!status.isKept() && status != RowStatus.CONTAMINATED) {
            return status;
        }
        byte[] nextQuestion = row.getAs(ValidatedRows.QUESTION);
        byte[] nextContent = row.getAs(ValidatedRows.CONTENT);
        if (Arrays.equals(question, nextQuestion)) {
            if (heldOut && status != RowStatus.HELD_OUT) {
                return RowStatus.IN_HELD_OUT;
            }
            if (Arrays.equals(content, nextContent)) {
                return RowStatus.DUPLICATE;
            }
        }
        question = nextQuestion;
        content = nextContent;
        heldOut = status == RowStatus.HELD_OUT;
        return status;
    }
}
