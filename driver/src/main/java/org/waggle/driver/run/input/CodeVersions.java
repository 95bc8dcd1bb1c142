package org.waggle.driver.run.input;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.Fingerprint;

/**
 * Numbers the versions of a run's Python rewards and environments, so that scores can say which one measured them.
 * Unlike {@link CodeHistory}, it forgets nothing when steps are repeated, so a number always means the same code.
 */
public record CodeVersions(Storage storage, RunFolder folder) {
    /** These say where and how long code runs, and not what it computes. */
    private static final Set<String> NEUTRAL =
            Set.of("file", "executable", "timeout-seconds", "process", "threads", "workers");

    /** The hashes of code and of its settings, by recipe key. */
    record Version(SortedMap<String, String> hashes) {
        /** A key may be missing on one side, as in the phases that trials share. */
        boolean agreesWith(Version other) {
            return hashes.entrySet().stream()
                    .allMatch(own -> own.getValue().equals(other.hashes.getOrDefault(own.getKey(), own.getValue())));
        }
    }

    /** Returns the number of a recipe's code as it is now, from 0, and stores it if new. The caller holds the lease. */
    public int current(Recipe recipe) {
        Version now = of(recipe);
        if (now.hashes().isEmpty()) {
            return 0;
        }
        List<Version> stored = history().read(file(), Version[].class);
        List<Version> versions = new ArrayList<>(CodeMigration.versions(stored, history()));
        int number = IntStream.range(0, versions.size())
                .filter(i -> versions.get(i).agreesWith(now))
                .max()
                .orElse(versions.size());
        if (number < versions.size()) {
            now.hashes().putAll(versions.remove(number).hashes());
        }
        versions.add(number, now);
        if (!versions.equals(stored)) {
            storage.makeFolder(folder.code());
            folder.writeCode(storage, file(), Json.page(versions));
        }
        return number;
    }

    private Version of(Recipe recipe) {
        SortedMap<String, String> hashes = new TreeMap<>();
        for (CodeUse use : CodeUse.in(recipe)) {
            history().digest(use).ifPresent(digest -> hashes.put(use.key(), hash(use.functions() + digest)));
            Map<String, Object> settings = Records.values((Record) use.component());
            settings.keySet().removeAll(NEUTRAL);
            settings.forEach((key, value) -> hashes.put(use.key() + "." + key, hash(value.toString())));
        }
        return new Version(hashes);
    }

    static String hash(String text) {
        return Fingerprint.of(text).name();
    }

    private CodeHistory history() {
        return new CodeHistory(storage, folder, line -> {});
    }

    private Path file() {
        return new Path(folder.code(), "versions.json");
    }
}
