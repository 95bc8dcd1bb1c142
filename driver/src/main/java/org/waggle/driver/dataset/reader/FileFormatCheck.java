package org.waggle.driver.dataset.reader;

import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;

/** Rejects files that are not in the recipe's text format, and reports what they are instead. */
final class FileFormatCheck {
    /** The error for an undecodable row in an otherwise valid UTF-8 file. */
    static final String NOT_UTF8 = "it is not UTF-8 (save the file as UTF-8)";

    private static final Map<String, String> MAGIC_PREFIXES = Map.of(
            "PK\u0003\u0004", "it is a ZIP archive or a workbook (unpack it, or save it as text)",
            "PAR1", "it is Parquet (see format)");
    private static final Map<String, String> PLACEHOLDERS = Map.of(
            "version https://git-lfs.github.com/spec/", "it is a Git LFS pointer file (run git lfs pull)",
            "<!DOCTYPE html", "it is a web page (download the file itself)",
            "<!doctype html", "it is a web page (download the file itself)");

    private static final int SHOWN = 24;

    private FileFormatCheck() {}

    /**
     * Rejects a file whose start shows the wrong format or encoding. The encoding counts as wrong only if no non-ASCII
     * character decodes; otherwise just some rows are corrupt.
     */
    static void refuse(Path file, String head) {
        refuse(file, head, MAGIC_PREFIXES);
        refusePlaceholder(file, head);
        int first = head.indexOf(DataText.UNDECODABLE);
        if (first >= 0 && head.chars().allMatch(letter -> letter <= 0x7F || letter == DataText.UNDECODABLE)) {
            long line = 1
                    + head.chars().limit(first).filter(letter -> letter == '\n').count();
            throw RunException.input(
                    "Cannot read data %s: line %d is not UTF-8, at '%s' (save the file as UTF-8)",
                    Storage.shown(file), line, around(head, first));
        }
    }

    /** Rejects a Git LFS pointer or web page that a failed download left in place of a file of any type. */
    static void refusePlaceholder(Path file, String head) {
        refuse(file, head, PLACEHOLDERS);
    }

    private static void refuse(Path file, String head, Map<String, String> reasons) {
        reasons.forEach((prefix, reason) -> {
            if (head.startsWith(prefix)) {
                throw RunException.input("Cannot read data %s: %s", Storage.shown(file), reason);
            }
        });
    }

    private static String around(String head, int index) {
        String near = head.substring(Math.max(0, index - SHOWN), Math.min(head.length(), index + SHOWN));
        String shown = near.replace(DataText.UNDECODABLE, '\uFFFD').replaceAll("\\p{Cntrl}++", " ");
        return shown.strip();
    }
}
