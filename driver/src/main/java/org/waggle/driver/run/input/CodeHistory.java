package org.waggle.driver.run.input;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.executor.call.python.PythonCode;

/** Which version of each Python reward and environment trained which steps of a run. */
public record CodeHistory(Storage storage, RunFolder folder, Log log) {

    /** Code that was used from {@code step} until the next entry with its recipe key. */
    record Entry(int step, String key, String file, List<String> functions, String sha256) {

        boolean hasCodeOf(Entry other) {
            return functions.equals(other.functions) && sha256.equals(other.sha256);
        }
    }

    /** Records that a recipe's code trains the steps after {@code finished}. The caller holds the lease. */
    public void begin(int finished, Recipe recipe) {
        List<Entry> stored = entries();
        List<Entry> entries = new ArrayList<>(stored);
        entries.removeIf(entry -> entry.step() > finished);
        for (CodeUse use : CodeUse.in(recipe)) {
            digest(use)
                    .ifPresent(digest ->
                            add(new Entry(finished + 1, use.key(), use.file(), use.functions(), digest), entries));
        }
        if (!entries.equals(stored)) {
            folder.writeCode(storage, folder.codeHistory(), Json.page(entries));
        }
    }

    private void add(Entry now, List<Entry> entries) {
        Optional<Entry> before =
                entries.stream().filter(entry -> entry.key().equals(now.key())).reduce((earlier, later) -> later);
        if (before.filter(now::hasCodeOf).isEmpty()) {
            entries.add(now);
            before.ifPresent(any -> log.note("%s uses other code from step %d on".formatted(now.key(), now.step())));
        }
    }

    /** Returns the digest of the run's code; empty for a file that only executors have. */
    Optional<String> digest(CodeUse use) {
        Map<String, PythonCode> code = new StoredCode(storage, folder).read((Record) use.component());
        return Optional.ofNullable(code.get(use.file())).map(PythonCode::digest);
    }

    List<Entry> entries() {
        return read(folder.codeHistory(), Entry[].class);
    }

    /** Reads a JSON list that records earlier code; empty if there is no such file. */
    <T> List<T> read(Path file, Class<T[]> type) {
        try {
            return storage.exists(file) ? List.of(Json.as(Json.parse(storage.read(file)), type)) : List.of();
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.INPUT,
                    "Cannot read %s: it is corrupt (delete it to continue without the record of earlier code)"
                            .formatted(Storage.shown(file)),
                    e);
        }
    }
}
