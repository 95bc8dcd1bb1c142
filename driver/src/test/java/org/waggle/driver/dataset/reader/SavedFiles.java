package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.task.DataFormat;

/** Writes data files and reads their rows back. */
record SavedFiles(Path folder, DataFormat format, Set<String> wanted) {
    private static final Configuration HADOOP = new Configuration();
    private static final Storage STORAGE = new Storage(HADOOP);

    /** Returns each row's requested columns, or its error. */
    List<String> rows(String name, byte[] bytes) throws IOException {
        return rows(name, bytes, Math.max(bytes.length, 1));
    }

    /** Reads the file in parts of {@code partBytes} each. */
    List<String> rows(String name, byte[] bytes, int partBytes) throws IOException {
        Path file = Files.write(folder.resolve(name), bytes);
        List<String> rows = new ArrayList<>();
        for (int start = 0; start < bytes.length; start += partBytes) {
            int length = Math.min(partBytes, bytes.length - start);
            rows.addAll(rows(new FilePart(file.toUri().toString(), start, length, bytes.length)));
        }
        return rows;
    }

    private List<String> rows(FilePart part) throws IOException {
        LineDecoder decoder = new LineDecoder(format);
        List<String> rows = new ArrayList<>();
        try (DataRecord.Reader reader =
                new FileRecords(format, wanted, new SerializableStorage(HADOOP), List.of()).open(STORAGE, part)) {
            if (reader == null) {
                return rows;
            }
            for (DataRecord next = reader.next(); next != null; next = reader.next()) {
                GenericRowWithSchema row = new GenericRowWithSchema(
                        new Object[] {next.text(), next.wrong(), part.file(), next.line()}, FileRecords.SCHEMA);
                if (!decoder.isBlank(row)) {
                    rows.add(shown(decoder, row, next.line()));
                }
            }
        }
        return rows;
    }

    private String shown(LineDecoder decoder, GenericRowWithSchema row, long line) {
        try {
            JsonNode columns = decoder.decode(row);
            return String.join(
                    "|",
                    wanted.stream().map(name -> columns.path(name).asText()).toList());
        } catch (BadRow e) {
            return "line %d: %s".formatted(line, e.reason());
        }
    }
}
