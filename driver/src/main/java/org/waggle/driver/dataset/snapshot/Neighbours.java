package org.waggle.driver.dataset.snapshot;

import java.util.Arrays;
import org.apache.spark.sql.Row;
import org.waggle.driver.dataset.validation.Examined;
import org.waggle.driver.dataset.validation.Fate;

/**
 * Detects duplicates and overlap with the held-out set by comparing adjacent rows. Rows must be sorted by question,
 * then with held-out rows first, then by content.
 */
final class Neighbours {
    private byte[] question = new byte[0];
    private byte[] content = new byte[0];
    private boolean heldOut;

    /** Returns the next row's status after deduplication. */
    Fate fate(Row row) {
        Fate fate = Examined.fate(row);
        if (!fate.isKept() && fate != Fate.CONTAMINATED) {
            return fate;
        }
        byte[] nextQuestion = row.getAs(Examined.QUESTION);
        byte[] nextContent = row.getAs(Examined.CONTENT);
        if (Arrays.equals(question, nextQuestion)) {
            if (heldOut && fate != Fate.HELD_OUT) {
                return Fate.IN_HELD_OUT;
            }
            if (Arrays.equals(content, nextContent)) {
                return Fate.DUPLICATE;
            }
        }
        question = nextQuestion;
        content = nextContent;
        heldOut = fate == Fate.HELD_OUT;
        return fate;
    }
}
