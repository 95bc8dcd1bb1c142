package org.waggle.driver.dataset.reader;

import java.io.IOException;
import java.net.URI;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;

/**
 * One line of the log of a table or a streaming query.
 *
 * @param log the file that has the line
 */
public record LogEntry(Path log, String json) {
    /**
     * Returns the name of the file whose URI is at a JSON pointer.
     *
     * @throws RunException if there is no URI
     */
    public String fileName(String pointer) {
        try {
            return new Path(URI.create(
                            LineDecoder.JSON.readTree(json).at(pointer).asText()))
                    .getName();
        } catch (IOException | IllegalArgumentException e) {
            throw RunException.input(
                    "Cannot read data %s: this log is damaged (to read all files anyway, use a"
                            + " pattern that matches them)",
                    Storage.shown(log));
        }
    }
}
