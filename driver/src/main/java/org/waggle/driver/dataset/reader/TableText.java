package org.waggle.driver.dataset.reader;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.schema.SizeLimit;

/**
 * Reads the text files of a table before Spark does, whose readers replace undecodable bytes and load lines of any
 * length. Its methods throw a {@link RunException} that names the first such line.
 */
public record TableText(Storage storage, List<Path> files) {
    /**
     * Checks CSV files, and returns Spark's options for their separator, encoding and escape character.
     *
     * @param usual the separator that the files' names imply, which wins if the header has it
     */
    public Map<String, String> csvOptions(String usual) {
        PackedFile first = new PackedFile(storage, files.get(0));
        try (DataText text = DataText.open(first)) {
            // The limit applies to a cell, which Spark checks.
            files.forEach(file -> check(file, text.charset(), Set.of(DataRecord.OVERSIZED)));
            char escape = CsvEscape.of(first);
            String found = CsvDialect.of(text.head(), Set.of(), escape).separator();
            boolean isUsual = found.equals("\0") || text.head().lines().limit(1).anyMatch(line -> line.contains(usual));
            return Map.of(
                    "sep",
                    isUsual ? usual : found,
                    "encoding",
                    text.charset().name(),
                    "escape",
                    String.valueOf(escape));
        } catch (IOException e) {
            throw ReadFailure.unreadable(files.get(0), e);
        }
    }

    /** Checks that the files are UTF-8, with lines within the {@link SizeLimit}. */
    public void checkJsonLines() {
        files.forEach(file -> check(file, StandardCharsets.UTF_8, Set.of()));
    }

    private void check(Path file, Charset charset, Set<String> tolerated) {
        try (DataText text = DataText.open(new PackedFile(storage, file))) {
            FileFormatCheck.refuse(file, text.head());
            if (!text.charset().equals(charset) && !text.head().isEmpty()) {
                throw new IOException("it is %s (save all the table's files as UTF-8)".formatted(text.charset()));
            }
            TextLines lines = new TextLines(text);
            for (DataRecord line = lines.next(); line != null; line = lines.next()) {
                if (!line.wrong().isEmpty() && !tolerated.contains(line.wrong())) {
                    throw new IOException(line.fault());
                }
            }
        } catch (IOException e) {
            throw ReadFailure.unreadable(file, e);
        }
    }
}
