package org.waggle.driver.dataset.reader;

import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.TextFiles;

/** Rejects files that are not in the recipe's text format, and reports what they are instead. */
final class FileFormatCheck {
    private static final Map<String, String> MAGIC_PREFIXES = Map.of(
            "PK\u0003\u0004", "it is a ZIP archive or a workbook (unpack it, or save it as text)",
            "PAR1", "it is Parquet (see format)");
    private static final Map<String, String> PLACEHOLDERS = Map.of(
            "version https://git-lfs.github.com/spec/", "it is a Git LFS pointer file (run git lfs pull)",
            "<!DOCTYPE html", "it is a web page (download the file itself)",
            "<!doctype html", "it is a web page (download the file itself)");

    private FileFormatCheck() {}

    /** Rejects a file whose start shows that it is not the text of a dataset. */
    static void refuse(Path file, String head) {
        refuse(file, head, MAGIC_PREFIXES);
        refusePlaceholder(file, head);
        TextFiles.faultOfStart(head).ifPresent(fault -> {
            throw RunException.input("Cannot read data %s: %s", Storage.shown(file), fault);
        });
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
}
