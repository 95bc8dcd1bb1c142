package org.waggle.driver.dataset.reader;

import java.util.Map;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;

/** Derives options for Spark's own CSV reader from the start of a file. */
public final class CsvOptions {
    private CsvOptions() {}

    /**
     * Returns the options for the separator and the encoding.
     *
     * @param usual the separator that the file's name implies, which wins if the header has it
     */
    public static Map<String, String> of(Storage storage, Path file, String usual) {
        return Storage.reading(file, () -> {
            try (DataText text = DataText.open(new PackedFile(storage, file))) {
                String found = CsvDialect.of(text.head(), Set.of()).separator();
                boolean isUsual =
                        found.equals("\0") || text.head().lines().limit(1).anyMatch(line -> line.contains(usual));
                return Map.of("sep", isUsual ? usual : found, "encoding", encoding(text));
            }
        });
    }

    /**
     * Returns the name of the file's encoding. If it has non-ASCII bytes and none decode as UTF-8, assumes Latin-1,
     * which spreadsheets write.
     */
    private static String encoding(DataText text) {
        if (!text.isUtf8()) {
            return "UTF-16";
        }
        boolean isLatin = text.head().indexOf(DataText.UNDECODABLE) >= 0
                && text.head().chars().allMatch(c -> c < 0x80 || c == DataText.UNDECODABLE);
        return isLatin ? "ISO-8859-1" : "UTF-8";
    }
}
