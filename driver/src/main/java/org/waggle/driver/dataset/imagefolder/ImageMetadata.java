package org.waggle.driver.dataset.imagefolder;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.driver.dataset.reader.DataRecord;
import org.waggle.driver.dataset.reader.FileRecords;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.DataFormat;

/**
 * A table that lists the images of a folder, such as {@code metadata.jsonl} or {@code captions.csv}.
 *
 * @param records its rows
 * @param schema its columns
 * @param fileColumn the column that names each row's image
 */
record ImageMetadata(DataFile file, List<DataRecord> records, Schema schema, String fileColumn) {
    private static final Pattern NAME = Pattern.compile("(?i)(metadata|captions?)\\.[^/]*");

    private static final List<DataFormat> FORMATS =
            List.of(DataFormat.JSONL, DataFormat.CSV, DataFormat.PARQUET, DataFormat.TEXT);

    /**
     * Matches .json and .txt files, which are ignored if they name no images, because they often hold something else.
     */
    private static final Pattern OPTIONAL = Pattern.compile("(?i).*\\.(json|txt)");

    /** Returns whether a file is named like an image metadata table. */
    static boolean isNamed(String path) {
        String name = ImageNames.fileName(path);
        return NAME.matcher(name).matches() && format(name).isPresent();
    }

    /** Returns a metadata file's format. A .txt file is read as CSV, like Flickr8k's captions.txt. */
    private static Optional<DataFormat> format(String name) {
        return FORMATS.stream()
                .filter(format -> format.fits(name))
                .map(format -> format == DataFormat.TEXT ? DataFormat.CSV : format)
                .findFirst();
    }

    /** Returns the sort key for choosing among a folder's metadata files. The lowest key is preferred. */
    static int rank(DataFile file) {
        String name = file.status().getPath().getName().toLowerCase(Locale.ROOT);
        return (OPTIONAL.matcher(name).matches() ? 100 : 0)
                + (name.startsWith("metadata") ? 0 : 10)
                + FORMATS.indexOf(format(name).orElseThrow());
    }

    /**
     * Reads a table; empty if it is a .json or .txt file that names no images.
     *
     * @throws RunException if the file cannot be read, or has any other extension and names no images
     */
    static Optional<ImageMetadata> read(Storage storage, DataFile file) {
        DataFormat format = format(file.status().getPath().getName()).orElseThrow();
        List<DataRecord> records = new ArrayList<>();
        FileRecords.read(storage, format, file.status(), column -> true, Long.MAX_VALUE, records::add);
        Schema schema = new Schema();
        records.forEach(record -> schema.add(LineDecoder.parsedOrMissing(record.text())));
        Optional<String> column = new ImageColumns(schema).fileName();
        if (column.isEmpty() && !OPTIONAL.matcher(file.name()).matches()) {
            throw RunException.input(
                    "Cannot read data %s: it has no column file_name (%s)",
                    Storage.shown(file.status().getPath()),
                    schema.names().isEmpty()
                            ? "it has no readable row; JSONL has one object a line, and CSV a header line"
                            : "it has: " + String.join(", ", schema.names()) + "; a CSV file needs a header line");
        }
        return column.map(name -> new ImageMetadata(file, records, schema, name));
    }

    /** Whether a column has the prompts. */
    boolean hasPrompts() {
        return new ImageColumns(schema).prompt().isPresent();
    }
}
