package org.waggle.driver.dataset.imagefolder;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Serializable;
import java.net.URI;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.TextFiles;
import org.waggle.driver.dataset.reader.FileRecords;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.schema.BadRow;

/**
 * One row of an image folder.
 *
 * @param file URI of the file that messages name: the metadata that lists the image, else the image
 * @param line of the row in the metadata, from 1; 0 without metadata
 * @param columns the row of the metadata as it is written, or an empty JSON object
 * @param wrong why the row is invalid; empty if that is not known yet
 * @param image the image's path
 * @param prompt null if the metadata has the prompts
 */
public record ImageRow(
        String file,
        long line,
        byte[] columns,
        String wrong,
        String image,
        @Nullable Prompt prompt) implements Serializable {
    private static final int MAX_CAPTION_BYTES = 1 << 20;

    /**
     * The source of an image's prompt.
     *
     * @param captionFile URI of the caption file; empty if there is none
     * @param label the prompt to use if there is no caption file
     */
    record Prompt(String captionFile, String label) implements Serializable {
        private String read(Storage storage) throws BadRow {
            if (captionFile.isEmpty()) {
                return label;
            }
            byte[] bytes = storage.read(new Path(URI.create(captionFile)), MAX_CAPTION_BYTES + 1);
            if (bytes.length > MAX_CAPTION_BYTES) {
                throw new BadRow("its caption file has more than 1 MiB");
            }
            String caption = TextFiles.unchecked(bytes);
            Optional<String> fault = TextFiles.fault(caption);
            if (fault.isPresent()) {
                throw new BadRow("in its caption file, %s", fault.get());
            }
            return caption.strip();
        }
    }

    /**
     * Returns the row as {@link FileRecords} would, after reading its caption file.
     *
     * @param promptColumn the column that the recipe takes prompts from
     */
    public Row read(Storage storage, String promptColumn) throws IOException {
        try {
            return row(completed(storage, promptColumn), wrong);
        } catch (BadRow e) {
            return row(columns, e.reason());
        }
    }

    private Row row(byte[] json, String reason) {
        return new GenericRowWithSchema(new Object[] {json, reason, file, line}, FileRecords.SCHEMA);
    }

    private byte[] completed(Storage storage, String promptColumn) throws IOException, BadRow {
        if (!(LineDecoder.parsedOrMissing(columns) instanceof ObjectNode row)) {
            return columns;
        }
        if (image.isEmpty()) {
            throw new BadRow("it names no image file");
        }
        row.put(ImageColumns.IMAGE, image);
        // Any other name that the metadata lacks is a mistake in the recipe.
        if (prompt != null && !row.has(promptColumn) && (line == 0 || promptColumn.equals(ImageColumns.TEXT))) {
            row.put(promptColumn, prompt.read(storage));
        }
        return LineDecoder.JSON.writeValueAsBytes(row);
    }
}
