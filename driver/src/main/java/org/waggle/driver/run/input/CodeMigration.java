package org.waggle.driver.run.input;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.driver.run.input.CodeVersions.Version;

/**
 * Earlier releases numbered no versions of a run's code, so their scores count as those of the code that trained last.
 */
final class CodeMigration {
    private CodeMigration() {}

    /** Returns the stored versions or, if there are none, one with the code in the history. A new run's has no code. */
    static List<Version> versions(List<Version> stored, CodeHistory history) {
        if (!stored.isEmpty()) {
            return stored;
        }
        SortedMap<String, String> hashes = new TreeMap<>();
        history.entries()
                .forEach(entry -> hashes.put(entry.key(), CodeVersions.hash(entry.functions() + entry.sha256())));
        return List.of(new Version(hashes));
    }
}
