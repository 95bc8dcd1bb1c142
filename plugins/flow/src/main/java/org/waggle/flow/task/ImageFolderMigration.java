package org.waggle.flow.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.TextFiles;
import org.waggle.executor.model.storage.ModelHost;
import org.waggle.executor.prompt.task.Epochs;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Reads the images of a run that release cba419e4 began, when {@code image-folder} was a task of its own and had no
 * data snapshot. The core's migration cannot make that run a dataset, which would change its order and its split.
 */
interface ImageFolderMigration extends ImageTask {
    String path();

    String promptKey();

    double heldOut();

    @Override
    default long size(Split split) {
        int all = Listing.of(path(), promptKey()).size();
        int held = (int) (all * heldOut());
        return split == Split.TRAIN ? all - held : held;
    }

    @Override
    default Problem problem(Seed seed, Split split, long index) {
        long training = size(Split.TRAIN);
        long place =
                split == Split.TRAIN ? new Epochs(training, seed.at("dataset")).problemAt(index) : training + index;
        Listing.Entry entry = Listing.of(path(), promptKey()).get((int) place);
        Map<String, String> columns = new TreeMap<>(entry.columns());
        columns.put(RowTask.COMPLETION, entry.uri());
        String answer = columns.remove(RowTask.ANSWER);
        return new Problem(entry.name(), entry.prompt(), answer == null ? "" : answer, columns);
    }

    /**
     * The folder's images, which each JVM caches until the folder is modified. These rules must not change, or such a
     * run would resume on different data.
     */
    final class Listing {
        private static final String METADATA = "metadata.jsonl";
        private static final Pattern IMAGE = Pattern.compile("(?i)[^.].*\\.(png|jpe?g|gif|bmp|tiff?|webp|avif|heic)");
        private static final Pattern UNSUPPORTED = Pattern.compile("(?i).*\\.(webp|avif|heic)");
        private static final Map<List<String>, Listing> LISTED = new ConcurrentHashMap<>();

        private final Storage storage;
        private final Path root;
        private final List<OptionalLong> modified;
        private final List<Entry> entries = new ArrayList<>();

        /**
         * An image, named by its path within the folder.
         *
         * @param columns the other values of its metadata, as text
         */
        record Entry(String name, String prompt, String uri, Map<String, String> columns) {
            Entry {
                // Refused here, since the step that reads the file may come hours later.
                if (UNSUPPORTED.matcher(name).matches()) {
                    throw RunException.input(
                            "Invalid image: %s (must be PNG, JPEG, GIF, BMP or TIFF; convert it)",
                            Storage.shown(new Path(uri)));
                }
            }
        }

        private Listing(Storage storage, String folder, String promptKey) {
            this.storage = storage;
            this.root = storage.qualified(folder);
            this.modified = modified();
            if (storage.exists(new Path(root, METADATA))) {
                readMetadata(promptKey);
            } else {
                walk("");
            }
            if (entries.isEmpty()) {
                throw RunException.input(
                        "Cannot read %s: %s",
                        Storage.shown(root), storage.exists(root) ? "it has no images" : "there is no such folder");
            }
            entries.sort(Comparator.comparingLong(
                            (Entry entry) -> new Seed(0).at(entry.name()).bits())
                    .thenComparing(Entry::name));
        }

        /** Returns the images in an order that depends only on their names, and is as good as random. */
        static List<Entry> of(String folder, String promptKey) {
            return LISTED.compute(
                            List.of(folder, promptKey),
                            (key, old) -> old != null && old.modified.equals(old.modified())
                                    ? old
                                    : new Listing(ModelHost.find().storage(), folder, promptKey))
                    .entries;
        }

        private List<OptionalLong> modified() {
            return List.of(storage.writtenMillis(root), storage.writtenMillis(new Path(root, METADATA)));
        }

        private void walk(String directory) {
            for (FileStatus status : storage.list(directory.isEmpty() ? root : new Path(root, "./" + directory))) {
                String name = status.getPath().getName();
                if (name.startsWith("metadata.")) {
                    throw RunException.input(
                            "Cannot read %s: prompts are read only from %s at the top of the folder (convert or move it)",
                            Storage.shown(status.getPath()), METADATA);
                }
                if (status.isDirectory() && !name.startsWith(".")) {
                    walk(directory + name + "/");
                } else if (IMAGE.matcher(name).matches()) {
                    String label = directory.isEmpty()
                            ? ""
                            : status.getPath().getParent().getName();
                    entries.add(
                            new Entry(directory + name, label, status.getPath().toString(), Map.of()));
                }
            }
        }

        private void readMetadata(String promptKey) {
            Path file = new Path(root, METADATA);
            List<String> lines = TextFiles.read(storage, file).lines().toList();
            for (int i = 0; i < lines.size(); i++) {
                if (!lines.get(i).isBlank()) {
                    JsonNode row = Json.tryParse(lines.get(i)).orElse(MissingNode.getInstance());
                    if (!row.path("file_name").isTextual()
                            || !row.path(promptKey).isValueNode()
                            || row.path(promptKey).isNull()) {
                        throw RunException.input(
                                "Invalid row: %s, line %d (must be a JSON object with file_name and %s; set prompt-key for"
                                        + " another key)",
                                Storage.shown(file), i + 1, promptKey);
                    }
                    String name = row.get("file_name").textValue();
                    entries.add(new Entry(
                            name,
                            row.get(promptKey).asText(),
                            new Path(root, "./" + name).toString(),
                            columns(row, promptKey)));
                }
            }
        }

        private static Map<String, String> columns(JsonNode row, String promptKey) {
            return row.properties().stream()
                    .filter(field -> !field.getKey().equals(promptKey)
                            && !field.getValue().isNull())
                    .collect(Collectors.toMap(
                            Map.Entry::getKey,
                            field -> field.getValue().isTextual()
                                    ? field.getValue().textValue()
                                    : field.getValue().toString()));
        }
    }
}
